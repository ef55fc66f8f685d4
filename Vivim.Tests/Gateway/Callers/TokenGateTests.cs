using System.Net;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Configuration;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;
using Vivim.Tests.Ledger;
using Vivim.Tests.Protocol;

namespace Vivim.Tests.Gateway.Callers;

/// <summary>
/// Tests admission of operators on a fake clock. The settings name Alice, and the validator's key belongs to the node's operator.
/// </summary>
public sealed class TokenGateTests
{
    private const string Method = "/vivim.v1.Cluster/Leave";

    private static readonly NetworkIdentity Own = new(Examples.Genesis with { ChainId = TestChain.ChainId }, Examples.Validator.KeyDid);
    private static readonly IPAddress Remote = IPAddress.Parse("192.0.2.7");

    private readonly FakeTimeProvider clock = new(DateTimeOffset.FromUnixTimeMilliseconds(TestChain.GenesisTime));
    private readonly KeptLog log = new();
    private readonly TokenGate gate;

    public TokenGateTests()
    {
        var reference = Path.Combine(AppContext.BaseDirectory, "hocon", "vivim.conf");
        var named = new Dictionary<string, string>
        {
            ["operators"] = Examples.Alice.KeyDid.ToString(),
            ["names"] = "node.example, 192.0.2.80",
        };
        gate = new TokenGate(NodeSettings.From(new SettingsReader(reference, null, TestSettings.NoVariables, named), []), clock, log);
    }

    [Fact]
    public void An_operator_of_the_settings_and_the_nodes_own_are_let_in()
    {
        Assert.Equal(Examples.Alice.KeyDid, Admit($"Bearer {TokenOf(Examples.Alice)}"));
        Assert.Equal(Examples.Validator.KeyDid, Admit($"bearer {TokenOf(Examples.Validator)}"));
        Assert.Empty(log.Lines);
    }

    /// <summary>An operator has asked a node of somebody else, which now uses the token here.</summary>
    [Fact]
    public void A_token_that_an_operator_has_given_to_another_node_is_worth_nothing_here()
    {
        foreach (var own in (string[])["127.0.0.1", "::1", "localhost", "node.example", "192.0.2.80", Dns.GetHostName().ToLowerInvariant()])
            Assert.Equal(Examples.Alice.KeyDid, Admit($"Bearer {TokenOf(Examples.Alice, own)}"));
        foreach (var other in (string[])["198.51.100.1", "2001:db8::1", "other.example", "node.example.org", "example"])
            Refuses(StatusCode.Unauthenticated, "TOKEN_WRONG_NODE", $"Bearer {TokenOf(Examples.Alice, other)}");
        Assert.Null(gate.HolderOf($"Bearer {TokenOf(Examples.Alice, "other.example")}", Own));
    }

    [Fact]
    public void A_token_is_good_until_the_clock_reaches_its_end()
    {
        var authorization = $"Bearer {TokenOf(Examples.Alice)}";
        clock.Advance(CallerToken.MaxLifetime - TimeSpan.FromMilliseconds(1));
        Admit(authorization);
        clock.Advance(TimeSpan.FromMilliseconds(1));
        Refuses(StatusCode.Unauthenticated, "TOKEN_EXPIRED", authorization);
        clock.AdjustTime(clock.GetUtcNow() - CallerToken.MaxLifetime - CallerToken.ClockDifference);
        Admit(authorization);
        clock.AdjustTime(clock.GetUtcNow() - TimeSpan.FromMilliseconds(1));
        Refuses(StatusCode.Unauthenticated, "TOKEN_NOT_YET_VALID", authorization);
    }

    [Fact]
    public void Everybody_else_is_refused_with_the_reason_and_logged_without_the_token()
    {
        var (alice, bob) = (TokenOf(Examples.Alice), TokenOf(Examples.Bob));
        var stolen = CallerToken.Parse(bob) with { Caller = Examples.Alice.KeyDid };
        var foreign =
            CallerToken.Sign("another", "127.0.0.1", Examples.Alice.Key, clock.GetUtcNow().ToUnixTimeMilliseconds(), CallerToken.MaxLifetime);

        Refuses(StatusCode.Unauthenticated, "TOKEN_MISSING", null);
        Refuses(StatusCode.Unauthenticated, "TOKEN_MISSING", alice);
        Refuses(StatusCode.Unauthenticated, "TOKEN_MISSING", $"Basic {alice}");
        Refuses(StatusCode.Unauthenticated, "TOKEN_MALFORMED", $"Bearer {alice}=");
        Refuses(StatusCode.Unauthenticated, "TOKEN_WRONG_CHAIN", $"Bearer {foreign.ToText()}");
        Refuses(StatusCode.Unauthenticated, "TOKEN_BAD_SIGNATURE", $"Bearer {stolen.ToText()}");
        Refuses(StatusCode.PermissionDenied, "NOT_AN_OPERATOR", $"Bearer {bob}");

        Assert.Equal(7, log.Lines.Count);
        Assert.All(log.Lines, line => Assert.Equal(LogLevel.Warning, line.Level));
        Assert.All(log.Lines, line => Assert.Contains($"at {Remote} may not call {Method}: ", line.Text, StringComparison.Ordinal));
        Assert.StartsWith($"{Examples.Bob.KeyDid} at ", log.Lines[^1].Text, StringComparison.Ordinal);
        Assert.All([alice, bob, stolen.ToText(), foreign.ToText()], secret =>
            Assert.DoesNotContain(log.Lines, line => line.Text.Contains(secret, StringComparison.Ordinal)));
    }

    /// <summary>An attacker at an operator's address sends malformed, missing and wrongly signed tokens.</summary>
    [Fact]
    public void An_operator_is_heard_however_often_others_at_the_same_address_are_refused()
    {
        var good = $"Bearer {TokenOf(Examples.Alice)}";
        var guess = $"Bearer {(CallerToken.Parse(TokenOf(Examples.Bob)) with { Caller = Examples.Alice.KeyDid }).ToText()}";
        for (var i = 0; i < 1_000; i++)
        {
            Refuses(StatusCode.Unauthenticated, "TOKEN_MISSING", null);
            Refuses(StatusCode.Unauthenticated, "TOKEN_BAD_SIGNATURE", guess);
            Refuses(StatusCode.Unauthenticated, "TOKEN_MALFORMED", "Bearer x");
            Assert.Equal(Examples.Alice.KeyDid, Admit(good));
        }
    }

    /// <summary>Whoever has more networks than there are buckets uses all of them up.</summary>
    [Fact]
    public void An_operator_is_heard_though_refusals_come_from_everywhere()
    {
        for (var network = 0; network < 50_000; network++) Assert.Throws<CallRefusedException>(
            () => Admit(null, new IPAddress([0x20, 1, 0xd, 0xb8, 0, 0, (byte)(network >> 8), (byte)network, 0, 0, 0, 0, 0, 0, 0, 1])));
        Assert.Equal(Examples.Alice.KeyDid, Admit($"Bearer {TokenOf(Examples.Alice)}"));
        Assert.Equal(RefusalLogBudget.NodeBurst, log.Lines.Count);
    }

    [Fact]
    public void What_refusals_log_is_bounded_and_what_is_left_out_is_counted()
    {
        for (var i = 0; i < 1_000; i++) Refuses(StatusCode.Unauthenticated, "TOKEN_MISSING", null);
        Assert.Equal(RefusalLogBudget.AddressBurst, log.Lines.Count);

        clock.Advance(TimeSpan.FromSeconds(1));
        for (var i = 0; i < 1_000; i++) Refuses(StatusCode.Unauthenticated, "TOKEN_MISSING", null);
        Assert.Equal(RefusalLogBudget.AddressBurst + 2, log.Lines.Count);
        Assert.Equal("990 refusals before that one are not in the log", log.Lines[^1].Text);
    }

    [Fact]
    public void Whoever_has_an_IPv6_network_has_one_share_of_the_log_and_IPv4_is_the_same_however_it_is_written()
    {
        Assert.True(Shares(IPAddress.Parse("2001:db8:0:1::1"), IPAddress.Parse("2001:db8:0:1:ffff::")));
        Assert.True(Shares(Remote, Remote.MapToIPv6()));

        static bool Shares(IPAddress first, IPAddress second)
        {
            var budget = new RefusalLogBudget();
            while (budget.TryTake(first, 0, out _)) continue;
            return !budget.TryTake(second, 0, out _);
        }
    }

    private string TokenOf(Person person, string node = "127.0.0.1") =>
        CallerToken.Sign(TestChain.ChainId, node, person.Key, clock.GetUtcNow().ToUnixTimeMilliseconds(), CallerToken.MaxLifetime).ToText();

    private Did Admit(string? authorization) => Admit(authorization, Remote);

    private Did Admit(string? authorization, IPAddress remote) => gate.RequireOperator(new TokenCall(authorization, remote, Method), Own);

    private void Refuses(StatusCode code, string reason, string? authorization)
    {
        var refusal = Assert.Throws<CallRefusedException>(() => Admit(authorization));
        Assert.Equal((code, reason), (refusal.Reason.Code, refusal.Reason.Name));
    }

    private sealed class KeptLog : ILogger<TokenGate>
    {
        public List<(LogLevel Level, string Text)> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Add((logLevel, formatter(state, exception)));
    }
}
