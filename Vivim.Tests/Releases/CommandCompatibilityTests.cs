using System.CommandLine;

namespace Vivim.Tests.Releases;

public sealed class CommandCompatibilityTests
{
    private readonly Command released = new("vivim")
    {
        new Command("post") { new Option<string>("--output", "-o"), new Option<bool>("--wait") },
        new Command("feed"),
    };

    [Fact]
    public void Additions_and_aliases_are_compatible()
    {
        var current = new Command("vivim")
        {
            new Command("post") { new Option<string>("--to", "--output", "-o"), new Option<bool>("--wait") },
            new Command("timeline") { Aliases = { "feed" }, Options = { new Option<int>("--limit") } },
        };

        Assert.Empty(CommandCompatibility.FindBreaks(released, current, "vivim"));
    }

    [Fact]
    public void Removals_and_new_requirements_are_breaks()
    {
        var post = new Command("post")
        {
            new Option<string>("--output") { Required = true }, new Option<int>("--wait"), new Argument<string>("text"),
        };

        Assert.Equal(
            [
                "vivim post has lost -o",
                "vivim post --wait takes another number of values",
                "vivim post now needs --output",
                "vivim post takes another number of arguments",
                "vivim feed is gone",
            ],
            CommandCompatibility.FindBreaks(released, new Command("vivim") { post }, "vivim"));
    }
}
