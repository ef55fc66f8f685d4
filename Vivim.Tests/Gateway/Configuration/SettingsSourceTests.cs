using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Init;

namespace Vivim.Tests.Gateway.Configuration;

/// <summary>The node ignores no part of its file or its environment, and <c>vivim config</c> shows what it has read.</summary>
public sealed class SettingsSourceTests : IDisposable
{
    private readonly NodeFiles files = new();
    private readonly Dictionary<string, string> environment = [];
    private readonly Dictionary<string, string> commandLine = [];

    private string OwnFile => files.PathOf("own.conf");

    public void Dispose() => files.Dispose();

    [Fact]
    public void A_file_is_refused_wherever_it_is_cut()
    {
        var whole = File.ReadAllText(Repository.PathOf("hocon", "cluster.conf")).TrimEnd();
        Read(whole);
        Assert.All(Enumerable.Range(0, whole.Length), length =>
            Assert.StartsWith(OwnFile, Refusal(whole[..length]), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("vivim {\n  grpc.port = 1\n", "is cut short")]
    [InlineData("vivim {\n  grpc.port = 1\n}\n  data = here\n}", "line 5 has a surplus '}'")]
    [InlineData("vivim {\n  grpc.port = 1\n}\ndata = here", "data stands outside the section vivim")]
    public void A_file_with_a_brace_out_of_place_is_refused(string text, string pattern) => Assert.Matches(pattern, Refusal(text));

    [Theory]
    [InlineData("include \"more.conf\"\nvivim.data = here")]
    [InlineData("vivim { include \"more.conf\" }")]
    public void An_include_is_refused_by_name(string text) =>
        Assert.Contains("includes more.conf", Refusal(text), StringComparison.Ordinal);

    [Theory]
    [InlineData("VIVIM_GRPC_PROT", "unset it, or write VIVIM_GRPC_PORT")]
    [InlineData("VIVIM_DATABASE_PASSWD", "unset it, or write VIVIM_DATABASE_PASSWORD or VIVIM_DATABASE_PASSWORD_FILE")]
    [InlineData("VIVIM_ZEBRA", "unset it")]
    public void An_unknown_variable_is_refused_with_the_nearest_names_and_without_its_value(string variable, string advice)
    {
        environment[variable] = "secret";
        Assert.Equal($"the environment variable {variable} names no setting: {advice}", Refusal("vivim.data = here"));
    }

    [Fact]
    public void The_variables_of_the_command_line_and_of_other_programs_change_nothing()
    {
        foreach (var variable in (string[])["VIVIM_NODE", "VIVIM_KEY", "VIVIM_OPERATOR_KEY", "VIVIMX", "PATH"]) environment[variable] = "x";
        Assert.Equal(["vivim.data"], Read("vivim.data = here").Effective.Where(s => s.Source is not null).Select(s => s.Key));
    }

    [Fact]
    public void Show_names_each_source_and_hides_secrets()
    {
        environment["VIVIM_DATABASE_PASSWORD"] = "secret";
        environment["VIVIM_GRPC_PORT"] = environment["VIVIM_HTTP_PORT"] = "2";
        commandLine["http.port"] = "3";
        var reader = Read("vivim {\n grpc.port = 1\n telemetry.otlp.endpoint = \"https://ann:secret@example.org/v1?key=secret\"\n}");
        Assert.Equal(
            [
                ["# vivim.database.password is hidden", "the environment variable VIVIM_DATABASE_PASSWORD"],
                ["vivim.grpc.port = \"2\"", "the environment variable VIVIM_GRPC_PORT"],
                ["vivim.http.port = \"3\"", "the command line"],
                ["vivim.telemetry.otlp.endpoint = \"https://hidden@example.org/hidden\"", OwnFile],
            ],
            ConfigCommand.Show(reader, onlyGiven: true).Split('\n').Select(line => line.Split(" # ", StringSplitOptions.TrimEntries)));
        Assert.Matches("\nvivim.http.host = \"127.0.0.1\" +# default\n", ConfigCommand.Show(reader, onlyGiven: false));
    }

    [Fact]
    public void The_output_of_show_is_a_settings_file_with_the_same_values()
    {
        commandLine["data"] = "a \"quoted\" \\ ${folder} # ä";
        var reader = Read("vivim.workers.pool.retry.attempts = 8");
        commandLine.Clear();
        Assert.Equal(
            reader.Effective.Select(setting => (setting.Key, setting.Value)),
            Read(ConfigCommand.Show(reader, onlyGiven: false)).Effective.Select(setting => (setting.Key, setting.Value)));
    }

    [Fact]
    public void Check_says_whether_a_start_creates_a_network_and_writes_nothing()
    {
        var settings = TestSettings.Of(("data", files.Data));
        Assert.EndsWith($"{files.Data} has no genesis, so a first start creates a new network.", Check(settings), StringComparison.Ordinal);
        Assert.False(Directory.Exists(files.Data));

        Directory.CreateDirectory(files.Data);
        File.WriteAllText(files.Genesis, "");
        Assert.EndsWith($"Its network is in {files.Data}.", Check(settings), StringComparison.Ordinal);
    }

    [Fact]
    public void Check_refuses_a_cluster_without_a_name_a_genesis_or_certificates()
    {
        (string, string)[] cluster =
            [("network", files.Data), ("database.provider", "postgresql"), ("cluster.port", "1"), ("cluster.seed-nodes", "a:1")];
        Refuses(cluster, "vivim.cluster.name is not");
        cluster = [.. cluster, ("cluster.name", "node1")];
        Refuses(cluster, $"the genesis {files.Genesis} is missing");
        Directory.CreateDirectory(files.Data);
        File.WriteAllText(files.Genesis, "");
        Refuses(cluster, "(vivim.cluster.tls.authority) is missing");
        Refuses([("data", files.Genesis)], "(vivim.data) is a file");

        static void Refuses((string, string)[] given, string words) =>
            Assert.Contains(words, Assert.Throws<StartException>(() => Check(TestSettings.Of(given))).Message, StringComparison.Ordinal);
    }

    private static string Check(NodeSettings settings) => ConfigCommand.Check(settings, TimeProvider.System);

    private string Refusal(string text) => Assert.Throws<SettingsException>(() => Read(text)).Message;

    private SettingsReader Read(string text)
    {
        File.WriteAllText(OwnFile, text);
        return new SettingsReader(TestSettings.ReferenceFile, OwnFile, environment, commandLine);
    }
}
