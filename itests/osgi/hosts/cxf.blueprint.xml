<?xml version="1.0" encoding="UTF-8"?>
<blueprint xmlns="http://www.osgi.org/xmlns/blueprint/v1.0.0" xmlns:simple="http://cxf.apache.org/blueprint/simple">
  <bean id="greeter" class="dev.quoin.itests.osgi.application.ProcessGreeter"/>
  <simple:server id="server" address="/greeter" serviceClass="dev.quoin.itests.osgi.application.Greeter">
    <simple:serviceBean><ref component-id="greeter"/></simple:serviceBean>
  </simple:server>
</blueprint>
