// Runs the Jenkinsfile of the current directory with stand-ins for the steps that it uses. A line on standard
// input aborts the build. The credential a-b is in the variable CREDENTIAL_a_b.
abstract class Steps extends Script {
  Map variables = [:]
  def aborting = new java.util.concurrent.atomic.AtomicBoolean()

  def node(Closure body) {
    Thread.startDaemon { if (System.in.read() >= 0) aborting.set(true) }
    body()
  }
  def getScm() { 'scm' }
  def checkout(source) {}
  def stage(String name, Closure body) { body() }
  def timeout(Map limit, Closure body) {
    println "time limit: ${java.util.concurrent.TimeUnit.valueOf(limit.unit).toMillis(limit.time)} ms"
    body()
  }

  def withEnv(List assignments, Closure body) {
    def before = variables
    variables = before + assignments.collectEntries { it.toString().split('=', 2) as List }
    try { body() } finally { variables = before }
  }
  def file(Map credential) { credential }
  def string(Map credential) { credential }
  def withCredentials(List credentials, Closure body) {
    def valueOf = { System.getenv('CREDENTIAL_' + it.credentialsId.tr('-', '_')) }
    withEnv(credentials.collect { "${it.variable}=${valueOf(it)}" }, body)
  }

  def sh(String script) { sh(script: script) }
  // Jenkins runs `sh -xe`. To abort the step, it sends SIGTERM to every process that has the step's cookie.
  def sh(Map step) {
    def cookie = UUID.randomUUID().toString()
    def builder =
        new ProcessBuilder('sh', '-xec', step.script).inheritIO().redirectInput(new File('/dev/null'))
    def output = new File('.stdout')
    if (step.returnStdout) builder.redirectOutput(output)
    builder.environment().putAll(variables + [JENKINS_SERVER_COOKIE: cookie])
    def shell = builder.start()
    while (!shell.waitFor(20, java.util.concurrent.TimeUnit.MILLISECONDS)) {
      if (!aborting.getAndSet(false)) continue
      ['sh', '-c', 'kill $(grep -ls "$0" /proc/[0-9]*/environ | cut -d/ -f3)', cookie].execute().waitFor()
      shell.waitFor()
      throw new InterruptedException('the build was aborted')
    }
    if (step.returnStatus) return shell.exitValue()
    if (shell.exitValue() != 0) throw new IOException("script returned exit code ${shell.exitValue()}")
    step.returnStdout ? output.text : null
  }
}

def configuration = new org.codehaus.groovy.control.CompilerConfiguration(scriptBaseClass: 'Steps')
new GroovyShell(this.class.classLoader, configuration).evaluate(new File('Jenkinsfile'))
