look: { type: bool, default: true, help: Audit hosts against the baseline. }
