using System.Text.Json;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;

namespace Vivim.Tests.Cli.Usage;

/// <summary>Slips on the command line, and what people read in the terminal. Nothing here needs a node.</summary>
public sealed class UsageTests : IDisposable
{
    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData("post --dry-run", "no option --dry-run: if you mean it as text, put -- before it")]
    [InlineData("post -dryRun", "no option -dryRun")]
    [InlineData("post ---2fa", "no option ---2fa")]
    [InlineData("post -n", "no option -n")]
    [InlineData("post hi --atl=x", "no option --atl: try --alt")]
    [InlineData("post hi --alt --langauge", "try --language")]
    [InlineData("edit abcdef --detatch", "try --detach")]
    [InlineData("react abcdef —undo", "try --undo")]
    [InlineData("profile set -json", "try --json")]
    [InlineData("post caf\ufffd", "not UTF-8")]
    [InlineData("post", "ive a TEXT")]
    [InlineData("folow bob", "no command 'folow': try 'vivim follow'")]
    [InlineData("key add openai", "try 'vivim keys add'")]
    [InlineData("keys new ann", "try 'vivim key new'")]
    [InlineData("friend lsit", "try 'vivim friend list'")]
    [InlineData("register", "try 'vivim id register'")]
    [InlineData("key list --node http://127.0.0.1:1,second", "'second' is not a node's address")]
    [InlineData("key list --node http://ann:se,cret@127.0.0.1:1", "no user and no password")]
    [InlineData("thread abc", "the first 6")]
    public async Task A_slip_is_refused_with_what_was_meant(string line, string advice)
    {
        var (code, _, error) = await RunAsync(line.Split(' '));

        Assert.Equal(ExitCodes.Usage, code);
        Assert.Contains(advice, error);
    }

    [Theory]
    [InlineData("post", "--", "--dry-run")]
    [InlineData("post", "--dry-run is a flag")]
    [InlineData("post", "-5")]
    [InlineData("post", "hi", "--alt=--x")]
    [InlineData("post", "hi", "--key", "-x")]
    public async Task A_text_that_only_begins_with_a_hyphen_is_accepted(params string[] line) =>
        Assert.StartsWith("There is no key named", (await RunAsync(line)).Error);

    [Fact]
    public async Task Help_lists_every_command_once_under_a_task()
    {
        var lines = (await RunAsync("--help")).Output.Split('\n');

        Assert.StartsWith("  post ", lines[Array.IndexOf(lines, "Publish:") + 1]);
        Assert.All(Create(TextWriter.Null, TextWriter.Null).Root.Subcommands, command =>
            Assert.Single(lines, line => line.StartsWith($"  {command.Name} ", StringComparison.Ordinal)));
        Assert.Contains("--attach", (await RunAsync("post", "--dry-run", "--help")).Output);
        Assert.Matches(@"^\d+\.\d+", (await RunAsync("--version")).Output);
    }

    [Fact]
    public async Task A_dry_run_needs_no_node_and_a_key_may_be_a_file()
    {
        await File.WriteAllTextAsync(folder.PathOf("edges"), "Source,Target\na,b\nb,c\nc,a\n");
        var summary = JsonElement.Parse(
            (await RunAsync("load", "graph", folder.PathOf("edges"), "--dry-run", "--json")).Output);
        await RunAsync("key", "new", "ann");

        Assert.Equal((3, 3), (summary.GetProperty("people").GetInt32(), summary.GetProperty("follows").GetInt32()));
        Assert.Contains("did:key:", (await RunAsync("key", "show", "--key", folder.PathOf("ann"))).Output);
    }

    [Fact]
    public void A_message_keeps_the_case_of_a_files_name()
    {
        using var error = new StringWriter();
        new Terminal(json: false, TextWriter.Null, error) { FileNames = ["edges"] }.Fail(
            "BAD_GRAPH", "edges is not a graph");

        Assert.Equal("edges is not a graph.\n", error.ToString());
    }

    [Theory]
    [InlineData("one two three four", "one two|three four")]
    [InlineData("ten chars! more", "ten chars!|more")]
    [InlineData("привет мир и ты", "привет мир|и ты")]
    [InlineData("a abcdefghijklm", "a|abcdefghij|klm")]
    [InlineData("東京に行きました。", "東京に行き|ました。")]
    [InlineData("123456789e\u0301", "123456789|e\u0301")]
    [InlineData("", "")]
    public void A_line_wraps_between_words(string line, string rows) =>
        Assert.Equal(rows, string.Join('|', WordWrap.Split(line, 10)));

    [SeededProperty(cases: 300)]
    public void Wrapping_loses_only_spaces_and_fills_no_row_beyond_its_width(byte[] choices)
    {
        string[] pieces = ["a", "word", " ", "東", "\u0301", "👩\u200d", "\u200b", "\t"];
        var line = string.Concat(choices.Select(choice => pieces[choice % pieces.Length]));
        var rows = WordWrap.Split(line, 12).ToList();

        Assert.Equal(line.Replace(" ", ""), string.Concat(rows).Replace(" ", ""));
        Assert.All(rows, row => Assert.InRange(row.Length + row.Count(c => c == '東'), 0, 12));
    }

    private VivimCommand Create(TextWriter output, TextWriter error) => new(new KeyStore(folder.PathOf("")), output, error);

    private async Task<(int Code, string Output, string Error)> RunAsync(params string[] line)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        return (await Create(output, error).RunAsync(line), output.ToString(), error.ToString());
    }
}
