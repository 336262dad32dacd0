/** `compat.test.ts` checks the template `basic`, because the default CI run has time for only one. */
import { describePreviousTemplate, PREVIOUS_TEMPLATES } from './previous-template.ts';

for (const template of PREVIOUS_TEMPLATES) if (template !== 'basic') describePreviousTemplate(template);
