<scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="engine">
  <implementation class="com.example.Engine"/>
  <service>
    <provide interface="dev.quoin.api.backend.BackendFactory"/>
  </service>
</scr:component>
