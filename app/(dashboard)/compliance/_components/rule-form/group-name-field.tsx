import type { ComponentProps, ReactElement } from 'react';
import { GroupSetField } from '@/app/_components/group-set-field';
import { enteredRule } from '@/common/packs/rule-form';

type GroupNameFieldProps = Omit<ComponentProps<typeof GroupSetField>, 'validate' | 'name'>;

export function GroupNameField(props: GroupNameFieldProps): ReactElement {
  return <GroupSetField name="group" placeholder="group name" validate={nameError} {...props} />;
}

function nameError(text: string): string | undefined {
  return enteredRule.shape.group.safeParse(text).success
    ? undefined
    : 'Enter the name of one group, such as web.';
}
