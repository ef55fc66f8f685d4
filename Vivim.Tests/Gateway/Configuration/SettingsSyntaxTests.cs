using System.Text;
using Akka.Configuration;
using Vivim.Actors.Settings;
using Vivim.Gateway.Configuration;

namespace Vivim.Tests.Gateway.Configuration;

/// <summary>Settings files as people write them.</summary>
public sealed class SettingsSyntaxTests : IDisposable
{
    private readonly TemporaryFolder files = new();
    private readonly Dictionary<string, string> environment = new() { ["HOME"] = "/home/ann" };

    public void Dispose() => files.Dispose();

    [Theory]
    [InlineData("vivim.conf")]
    [InlineData("cluster.conf")]
    public void Akka_reads_the_same_values_from_the_shipped_files(string name)
    {
        var file = Repository.PathOf("hocon", name);
        var theirs = ConfigurationFactory.ParseString(File.ReadAllText(file)).GetConfig("vivim");
        var ours = SettingsFile.Read(file, environment);

        Assert.NotEmpty(ours);
        Assert.All(ours, setting => Assert.Equal(
            setting.IsList
                ? string.Join(", ", theirs.GetStringList(setting.Key))
                : theirs.GetString(setting.Key) ?? "", setting.Value));
    }

    [Theory]
    [InlineData("{\"vivim\": {\"data\": \"a\\u00e9\", \"log-level\": \"INFO\"}}", "aé")]
    [InlineData("vivim\r{\r data : a b # c\r}", "a b")]
    [InlineData("vivim { grpc { port = 1 }, data = x }", "x")]
    [InlineData("vivim.data = ~/chain", "/home/ann/chain")]
    [InlineData("vivim.data = \"~\"", "/home/ann")]
    [InlineData("vivim.data = ${HOME}\"/a b\"", "/home/ann/a b")]
    [InlineData("vivim.data = x\nvivim.data = ${?UNSET}", "x")]
    [InlineData("vivim.data = ${vivim.network}/x\nvivim.network = /n", "/n/x")]
    [InlineData("vivim.data\u00a0=\u00a0“a, b”\u00a0", "a, b")]
    [InlineData("vivim.data = a\nvivim.data = ${?vivim.data}/b", "a/b")]
    [InlineData("vivim { data =\n}", "")]
    [InlineData("vivim.data = 'x'", "x")]
    [InlineData("vivim.data = C:\\chain // here", "C:\\chain")]
    [InlineData("vivim.data = http://host:1/x", "http://host:1/x")]
    [InlineData("vivim.data = \"\"\"a \"b\"\nc\"\"\"\"", "a \"b\"\nc\"")]
    public void A_value_takes_the_usual_forms(string text, string expected) =>
        Assert.Equal(expected, Read(text).Text("data"));

    [Fact]
    public void Lists_flags_and_units_reach_the_node()
    {
        var reader = Read("""
            vivim {
              names = [a.example,
                "b.example",]
              names += c.example
              names = ${vivim.names} [d.example] []
              grpc = ${vivim.http}
              http.host = 127.0.0.2
              operators = []
              insecure-bind = yes
              log-level = debug
              limits.max-message-bytes = 1 MiB
              testing.clock-offset = 2 minutes
              agents.one { model = m, tools = [x] }
              agents.two = ${vivim.agents.one} { model = n }
            }
            """);
        var settings = NodeSettings.From(reader, []);

        Assert.Equal(["a.example", "b.example", "c.example", "d.example"], settings.Names);
        Assert.Equal("127.0.0.2", settings.Grpc.Host);
        Assert.Equal(("DEBUG", 1 << 20), (settings.LogLevel, settings.Limits.MaxMessageBytes));
        Assert.Equal(TimeSpan.FromMinutes(2), settings.ClockOffset);
        Assert.Equal(("n", "x"), (reader.Text("agents.two.model"), reader.Text("agents.two.tools")));
    }

    [Theory]
    [InlineData("a.x = 1, copy = ${vivim.a} { y = 1 }, a.x = 2", "2")]
    [InlineData("a.y = 1, copy = ${vivim.a}, a.x = 2", "2")]
    [InlineData("copy = ${vivim.a} { x = 1 }, a.x = 2", "1")]
    [InlineData("copy.x = 1, copy = ${vivim.a}, a.x = 2", "2")]
    [InlineData("copy = ${vivim.b}, b = ${vivim.a} { y = 1 }, a.x = 2", "2")]
    [InlineData("copy = ${vivim.b.inner}, b = ${vivim.a}, a.inner.x = 2", "2")]
    [InlineData("a.x = [1], copy = ${vivim.a}, a.x = ${vivim.a.x} [2]", "1, 2")]
    [InlineData("copy.x += 1, copy = ${vivim.copy} { x += 2 }", "1, 2")]
    public void A_copy_of_a_section_has_its_final_values(string fields, string expected)
    {
        var settings = SettingsFile.Parse("text", $"vivim {{ {fields} }}", environment);

        Assert.Equal(expected, settings.Single(one => one.Key == "copy.x").Value);
    }

    [Fact]
    public void A_name_of_the_node_is_what_a_browser_sends() =>
        Assert.Equal(["xn--bcher-kva.example"], NodeSettings.From(Read("vivim.names = Bücher.example"), []).Names);

    [Theory]
    [InlineData("vivim.grpc = ${vivim.htp} { port = 1 }", "line 1 extends vivim.htp, which is no section")]
    [InlineData("vivim {\n moderation.warn = spam, gore\n}", "line 2 has a comma in a value")]
    [InlineData("vivim {\n data =\n log-level = INFO\n}", "line 2 has no value")]
    [InlineData("vivim {\n data = a; log-level = INFO\n}", "line 2 has a second '='")]
    [InlineData("vivim {\n\n data x\n}", "line 3 is no setting")]
    [InlineData("vivim {\n data = \"x\n network = \"y\"\n}", "missing on line 2")]
    [InlineData("vivim {\n data = \"C:\\data\"\n}", "line 2 has a single backslash")]
    [InlineData("vivim {\n names = [a\n data = x\n}", "line 2 has a '[' that is never closed")]
    [InlineData("vivim.data = ${UNSET}", "line 1 refers to UNSET")]
    [InlineData("vivim.data = ${vivim.network}\nvivim.network = ${vivim.data}", "refers to itself")]
    [InlineData("\nvivim.data = [a, b]", "one value, not a list (line 2)")]
    [InlineData("\n\nvivim.testing.clock-offset = 30", "with its unit, e.g. 500ms or 2s (line 3)")]
    public void A_fault_is_named_with_its_file_and_line(string text, string words)
    {
        var message = Assert.Throws<SettingsException>(() => NodeSettings.From(Read(text), [])).Message;

        Assert.StartsWith(files.PathOf("own.conf"), message);
        Assert.Contains(words, message);
    }

    [Fact]
    public void A_legacy_encoding_is_refused_with_its_line()
    {
        Assert.Equal("für", Read("vivim.data = für", Encoding.Unicode).Text("data"));
        Assert.Contains("line 2 has bytes", Assert.Throws<SettingsException>(() => Read("\nvivim.data = für", Encoding.Latin1)).Message);
    }

    [Fact]
    public void Any_text_gives_settings_or_a_message()
    {
        string[] pieces = ["vivim", ".", "a", " ", "=", ":", "+=", "{", "}", "[", "]", ",", "\"", "\"\"\"", "\\", "${", "?", "\n", "#", "//"];
        var random = new Random(1);
        for (var i = 0; i < 20_000; i++)
        {
            var text = $"vivim.a {string.Concat(random.GetItems(pieces, random.Next(12)))}";
            Assert.True(
                Record.Exception(() => SettingsFile.Parse("text", text, environment)) is null or SettingsException, text);
        }
    }

    private SettingsReader Read(string text, Encoding? encoding = null)
    {
        File.WriteAllText(files.PathOf("own.conf"), text, encoding ?? Encoding.UTF8);
        var defaults = "vivim.agents.defaults { model = \"\", tools = [] }";
        return new SettingsReader(
            TestSettings.ReferenceFile, files.PathOf("own.conf"), environment, TestSettings.NoVariables, defaults);
    }
}
