load_warning: { type: float, default: 2, min: 0, help: Load per CPU that raises a warning. }
