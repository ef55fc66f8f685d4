using Vivim.Cli.Commands.Overseeing;
using Vivim.Cli.Output;

namespace Vivim.Tests.Cli.Commands.Overseeing;

public sealed class PromptFileTests : IDisposable
{
    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData("prompts", """{"custom_id": "1", "body": {}}""", "JSON")]
    [InlineData("prompts.txt", "[\n  \"Name a pear.\",\n  \"Name a plum.\"\n]", "JSON")]
    [InlineData("prompts.txt", """{\rtf1\ansi Name a pear.}""", "RTF")]
    [InlineData("prompts.csv", "id,prompt\n1,Name a pear.", "CSV")]
    public void Another_format_is_refused_by_name(string name, string text, string format) =>
        Assert.Contains($"in the format {format}:", Assert.Throws<CommandFailedException>(() => Read(name, text)).Message);

    [Theory]
    [InlineData("[Draft] Name a pear, and a plum.")]
    [InlineData("{name} is a placeholder: explain it.")]
    [InlineData("""Is {"a": 1} valid JSON?""")]
    public void A_prompt_may_have_brackets(string prompt) =>
        Assert.Equal([prompt, "second"], Read("prompts.txt", $"\uFEFF{prompt}\r\n\r\n second \r\n"));

    private string[] Read(string name, string text)
    {
        File.WriteAllText(folder.PathOf(name), text);
        return PromptFile.Read(folder.PathOf(name), maxBytes: 1_000);
    }
}
