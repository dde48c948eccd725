@echo off
rem Works on the data directory of a member that does not run; --help lists the commands.
setlocal EnableExtensions DisableDelayedExpansion
set QUOIN_ARGUMENTS=%*
call "%~dp0..\lib\run-java.cmd" etcdutl
exit /b %ERRORLEVEL%
