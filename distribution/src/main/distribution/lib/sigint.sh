# A script's background job starts with SIGINT ignored, and then the JVM cannot catch it, whereas a Go program can.
# Sets launcher to the words before "$java" that restore the signal. env would take a path with "=" for a variable.
launcher=
case $java in
  *=*) ;;
  *) ! env --default-signal=INT true 2>/dev/null || launcher='env --default-signal=INT' ;;
esac
