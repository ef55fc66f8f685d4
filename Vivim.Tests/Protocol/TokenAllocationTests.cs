using System.Text;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Protocol;

public sealed class TokenAllocationTests
{
    private static readonly GenesisFile Genesis = new GovernedChain().Chain.Genesis;
    private static readonly TokenAllocation Tokens = Genesis.Tokens!;

    [Theory]
    [InlineData("12.5", 12_500_000UL)]
    [InlineData(" 1,000,000 VIV ", 1_000_000_000_000UL)]
    [InlineData(".000001viv", 1UL)]
    [InlineData("9223372036854.775807", (ulong)long.MaxValue)]
    [InlineData("9223372036854.775808", null)]
    [InlineData("18446744073709551615", null)]
    [InlineData("1,5", null)]
    [InlineData("0,500", null)]
    [InlineData("0.0000001", null)]
    [InlineData("-1", null)]
    [InlineData("1e3", null)]
    [InlineData(".", null)]
    [InlineData("", null)]
    public void An_amount_is_read_exactly_or_not_at_all(string text, ulong? units) =>
        Assert.Equal(units, TokenAmount.Parse(text));

    [SeededProperty]
    public void A_formatted_amount_reads_back(uint high, uint low)
    {
        var units = ((ulong)high << 31) | low;
        Assert.Equal(units, TokenAmount.Parse(TokenAmount.Format(units)));
    }

    [Fact]
    public void The_genesis_hash_covers_the_tokens_but_not_the_order_of_the_accounts()
    {
        TokenAllocation?[] others =
        [
            null,
            Tokens with { Treasury = 1 },
            Tokens with { Accounts = [.. Tokens.Accounts.Skip(1)] },
            .. ParameterRegistry.All.Where(parameter => parameter.IsOfGovernance).Select(
                parameter => Tokens with { Parameters = parameter.Set(new(new(), Tokens.Parameters), 7).Governance }),
        ];

        Assert.All(others, other => Assert.NotEqual(Genesis.Hash, (Genesis with { Tokens = other }).Hash));
        Assert.Equal(
            Genesis.Hash, (Genesis with { Tokens = Tokens with { Accounts = [.. Tokens.Accounts.Reverse()] } }).Hash);
        Assert.Equal(Genesis.Hash, GenesisFile.FromJson(Genesis.ToJson()).Hash);
    }

    [Theory]
    [InlineData("\"rulesVersion\": 3", "\"rulesVersion\": 2", "tokens needs rulesVersion 3")]
    [InlineData("\"amount\": 1000000000", "\"amount\": 0", "an amount is 1 to")]
    [InlineData("\"amount\": 1000000000", "\"amount\": 9223372036854775807", "the supply is at most")]
    [InlineData("\"amount\": 1000000000", "\"amount\": 5", "no account has the 1 VIV")]
    [InlineData("\"did\": \"did:key:", "\"did\": \"did:web:", "not a DID")]
    [InlineData("\"accounts\": [", "\"accounts\": [null,", "not a DID")]
    [InlineData("\"epochHeights\": 4", "\"epochHeights\": 0", "epochHeights must be")]
    [InlineData("\"quorumPpm\"", "\"quorum\"", "quorum")]
    public void A_genesis_with_impossible_tokens_is_refused_by_name(string text, string edit, string expected)
    {
        var json = Encoding.UTF8.GetString(Genesis.ToJson()).Replace(text, edit, StringComparison.Ordinal);

        var refusal = Assert.Throws<InvalidDataException>(() => GenesisFile.FromJson(Encoding.UTF8.GetBytes(json)));

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }
}
