using Vivim.Cli;
using Vivim.Cli.Commands.Governing;
using Vivim.Cli.Keys;

namespace Vivim.Tests.Cli.Commands.Governing;

/// <summary>Which amounts of a command line are questioned.</summary>
public sealed class AmbiguousAmountTests
{
    [Theory]
    [InlineData("wallet send ann 1,500", "'1,500' is read as 1500 VIV, and not as 1.5 VIV")]
    [InlineData("wallet send ann 5 --fee 10.000", "'10.000' is read as 10 VIV, and not as 10000 VIV")]
    [InlineData("stake register 1.234viv", "as 1.2340 VIV, and not as 1234 VIV")]
    [InlineData("gov propose rewards ann=1 bob=2,000", "'2,000'")]
    [InlineData("gov propose parameter min-self-stake 2.000", "'2.000'")]
    [InlineData("gov allocate --parameter minSelfStake=2.000", "'2.000'")]
    [InlineData("genesis init chain --account ann=100.000", "'100.000'")]
    public void Three_digits_after_the_only_separator_are_questioned(string command, string expected) =>
        Assert.Contains(expected, Assert.Single(Describe(command)), StringComparison.Ordinal);

    [Theory]
    [InlineData("gov propose rewards a=0.500 b=1,000,000 c=1,250.5 d=1000.000 e=1.2340 --title 1,500")]
    [InlineData("gov propose parameter quotaActions 1,500")]
    public void Other_numbers_are_not(string command) => Assert.Empty(Describe(command));

    private static IEnumerable<string> Describe(string command) => AmbiguousAmounts.Describe(
        new VivimCommand(new KeyStore("unused"), TextWriter.Null, TextWriter.Null).Root.Parse(command));
}
