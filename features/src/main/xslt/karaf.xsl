<?xml version="1.0" encoding="UTF-8"?>
<!--
  Derives the features for Karaf from feature.xml. The READMEs of bundles/lib.isolated and bundles/karaf explain why they differ.
  The result has the schema 1.2.1, the last one for which Karaf ignores the services that bundles require.
-->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform"
                xmlns="http://karaf.apache.org/xmlns/features/v1.2.1"
                xmlns:f="http://karaf.apache.org/xmlns/features/v1.6.0" exclude-result-prefixes="f">
  <xsl:output indent="yes"/>
  <xsl:strip-space elements="*"/>

  <xsl:key name="own" match="f:bundle[starts-with(., 'mvn:dev.quoin/')]" use="."/>

  <xsl:template match="*">
    <xsl:element name="{local-name()}">
      <xsl:apply-templates select="@*|node()"/>
    </xsl:element>
  </xsl:template>

  <xsl:template match="@*">
    <xsl:copy/>
  </xsl:template>

  <!-- These bundles are inside lib.isolated. -->
  <xsl:template match="f:bundle[not(starts-with(., 'mvn:dev.quoin/')) or starts-with(., 'mvn:dev.quoin/lib.')]"/>

  <!--
    Karaf takes a bundle that two features list for a new one in every deployment, and starts it even if both features are stopped.
    So such a bundle gets a feature of its own.
  -->
  <xsl:template match="f:features">
    <features>
      <xsl:apply-templates select="@*|node()"/>
      <xsl:for-each select="f:feature/f:bundle[generate-id() = generate-id(key('own', .)[2])]">
        <feature name="quoin-{substring-before(substring-after(., '/'), '/')}" version="{../@version}" install="manual"
                 description="A part that several Quoin features share">
          <bundle start-level="{@start-level}"><xsl:value-of select="."/></bundle>
        </feature>
      </xsl:for-each>
    </features>
  </xsl:template>

  <xsl:template match="f:bundle[key('own', .)[2]]" priority="1">
    <feature version="[{../@version},{../@version}]">quoin-<xsl:value-of select="substring-before(substring-after(., '/'), '/')"/></feature>
  </xsl:template>

  <!-- Karaf's feature has SCR 2.2.6, whose dynamic references miss events. quoin-upgrade brings a later one. -->
  <xsl:template match="f:feature/f:feature[. = 'scr']"/>

  <!-- Karaf installs the OSGi APIs only if the host has none. -->
  <xsl:template match="f:bundle[starts-with(., 'mvn:org.osgi/')]" priority="1">
    <bundle dependency="true">
      <xsl:apply-templates select="@*|node()"/>
    </bundle>
  </xsl:template>

  <!-- Without a range, Karaf would mix the features of all releases whose repositories it knows. A plain version is only a lower bound. -->
  <xsl:template match="f:feature/f:feature[starts-with(., 'quoin-')]">
    <feature version="[{../@version},{../@version}]"><xsl:value-of select="."/></feature>
  </xsl:template>

  <xsl:template match="f:feature[@name = 'quoin-runtime']">
    <!-- It starts after Karaf's features service and before the member. Karaf installs Declarative Services only if the host has none. -->
    <feature name="quoin-upgrade" version="{@version}" install="manual"
             description="Replaces any other release of Quoin by this one, and keeps the chosen features">
      <xsl:for-each select="document('felix.xml', /)//f:bundle[contains(., '/org.osgi.service.component/') or contains(., '/org.apache.felix.scr/')]">
        <bundle dependency="true" start-level="16"><xsl:value-of select="."/></bundle>
      </xsl:for-each>
      <bundle start-level="17">mvn:dev.quoin/karaf/<xsl:value-of select="@version"/></bundle>
    </feature>
    <feature name="quoin-libraries" version="{@version}" install="manual" description="Quoin's private copies of its libraries">
      <bundle start-level="9">mvn:dev.quoin/lib.isolated/<xsl:value-of select="@version"/></bundle>
      <!-- The condition always holds, but Karaf's resolver ranks a conditional bundle after the host's own. -->
      <conditional>
        <condition>quoin-runtime</condition>
        <bundle start-level="10">mvn:dev.quoin/lib.isolated/<xsl:value-of select="@version"/>/jar/shared</bundle>
      </conditional>
    </feature>
    <feature>
      <xsl:apply-templates select="@*"/>
      <feature version="[{@version},{@version}]">quoin-libraries</feature>
      <feature version="[{@version},{@version}]">quoin-upgrade</feature>
      <xsl:apply-templates/>
    </feature>
  </xsl:template>
</xsl:stylesheet>
