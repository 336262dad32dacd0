/** Both libraries find their files from this module's folder, as their READMEs suggest. */
import { join } from 'node:path';
import { I18n } from 'i18n';
import i18next from 'i18next';
import Backend from 'i18next-fs-backend';

const t = await i18next.use(Backend).init({
  lng: 'de',
  fallbackLng: false,
  ns: 'mail',
  defaultNS: 'mail',
  backend: { loadPath: join(import.meta.dirname, '../locales/{{lng}}/{{ns}}.json') },
});
const i18n = new I18n({ locales: ['de'], directory: join(import.meta.dirname, 'locales') });

export const greeting = (): string => `${t('thanks')}, ${i18n.__({ phrase: 'regards', locale: 'de' })}`;
