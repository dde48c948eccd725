@echo off
rem Inspects and manages a running member; --help lists the commands.
setlocal EnableExtensions DisableDelayedExpansion
set QUOIN_ARGUMENTS=%*
call "%~dp0..\lib\run-java.cmd" quoin
exit /b %ERRORLEVEL%
