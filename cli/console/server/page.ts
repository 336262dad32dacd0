export const PAGE = `<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>Oncehook console</title>
    <link rel="icon" href="icon.svg">
    <link rel="stylesheet" href="main.css">
    <script type="module" src="main.js"></script>
  </head>
  <body>
    <div id="app"></div>
    <noscript>The Oncehook console requires JavaScript.</noscript>
  </body>
</html>`;

export const ICON = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32">
  <rect width="32" height="32" rx="8" fill="#4f46e5"/>
  <path d="M15 10l5-3v13a5 5 0 0 1-10 0v-1" fill="none" stroke="#fff" stroke-width="3" stroke-linecap="round" stroke-linejoin="round"/>
</svg>`;
