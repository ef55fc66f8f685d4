using Vivim.Agents.Forms.V1;
using Vivim.Agents.Grants;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Grants;

public sealed class GrantCoreTests
{
    private const long Hour = TimeSpan.MillisecondsPerHour;
    private const long Day = TimeSpan.MillisecondsPerDay;

    private readonly GrantRecord record = new() { Grant = Create(new() { Name = "laptop", ActsPerHour = 2 }) };

    [Fact]
    public void The_defaults_ask_for_every_act_and_stay_within_the_nodes_limits()
    {
        var grant = GrantCore.Create(new() { Name = "laptop" }, maxActsPerHour: 10, maxBudgetMicros: 500, nowMs: 7);

        Assert.Equal(AutonomyLevel.Advisory, grant.Level);
        Assert.Equal(10u, grant.ActsPerHour);
        Assert.Equal(500, grant.DailyBudgetMicros);
        Assert.Equal(7 + (30 * Day), grant.ExpiresMs);
        Assert.Equal(0, Create(new() { Name = "laptop", DailyBudgetMicros = 0 }).DailyBudgetMicros);
    }

    [Theory]
    [InlineData("""{"name":"my laptop"}""", "name has")]
    [InlineData("""{"name":"a","level":9}""", "level")]
    [InlineData("""{"name":"a","callsPerMinute":4294967295}""", "calls a minute")]
    [InlineData("""{"name":"a","actsPerHour":601}""", "600 acts")]
    [InlineData("""{"name":"a","dailyBudgetMicros":-1}""", "budget")]
    [InlineData("""{"name":"a","dailyBudgetMicros":101}""", "0.0001 usd")]
    [InlineData("""{"name":"a","lifetimeMs":"9223372036854775807"}""", "366 days")]
    public void Terms_beyond_a_limit_are_refused_by_name(string request, string expected) =>
        Assert.Matches(expected, Refusal(() => Create(CreateGrantRequest.Parser.ParseJson(request))).Message);

    [Fact]
    public void A_grant_expires_at_its_time_and_a_revocation_comes_first()
    {
        GrantCore.RequireLive(record, (30 * Day) - 1);

        Assert.Equal(ErrorReason.GrantExpired, Refusal(() => GrantCore.RequireLive(record, 30 * Day)).Reason);
        record.Grant.State = GrantState.Revoked;
        Assert.Equal(ErrorReason.GrantRevoked, Refusal(() => GrantCore.RequireLive(record, 30 * Day)).Reason);
    }

    [Fact]
    public void Acts_are_bounded_in_each_hour_for_the_grant_and_for_its_owner()
    {
        var next = record.Clone();
        CountAct(record, 0);
        CountAct(record, 1);
        CountAct(next, 2);

        Assert.Matches("grant allows 2 acts", Refusal(() => CountAct(record, Hour - 1)).Message);
        Assert.Matches("person's clients 3 acts", Refusal(() => CountAct(next, Hour - 1)).Message);
        CountAct(record, Hour);
        Assert.Equal(1u, record.ActsInHour);

        void CountAct(GrantRecord grant, long nowMs) => GrantCore.CountAct(grant, [record, next], maxOfPerson: 3, nowMs);
    }

    [Fact]
    public void Waiting_calls_are_bounded_in_number_and_size()
    {
        GrantCore.RequireRoom(new int[50]);

        Assert.Matches("may wait", Refusal(() => GrantCore.RequireRoom(new int[51])).Message);
        Assert.Matches("may wait", Refusal(() => GrantCore.RequireRoom([4 << 20, 1])).Message);
    }

    [Fact]
    public void A_reservation_must_fit_and_a_refund_never_reaches_the_next_day()
    {
        var next = record.Clone();
        Reserve(record, 60, 0);
        Assert.Equal(ErrorReason.BudgetExceeded, Refusal(() => Reserve(record, 41, 1)).Reason);
        Assert.Equal(ErrorReason.BudgetExceeded, Refusal(() => Reserve(next, 61, 1)).Reason);
        GrantCore.Refund(record, 50, reservedAtMs: 0);
        Reserve(record, 90, Day - 1);

        Reserve(record, 70, Day);
        GrantCore.Refund(record, 90, reservedAtMs: Day - 1);

        Assert.Equal(70, record.Describe(hasDevice: true, Day).SpentTodayMicros);
        Assert.Equal(0, record.Describe(hasDevice: true, 2 * Day).SpentTodayMicros);

        void Reserve(GrantRecord grant, long micros, long nowMs) =>
            GrantCore.Reserve(grant, [record, next], maxOfPerson: 120, micros, nowMs);
    }

    [Theory]
    [InlineData(DecisionState.AwaitingApproval, Day, true)]
    [InlineData(DecisionState.InDoubt, Day, true)]
    [InlineData(DecisionState.Done, GrantCore.RetryWindowMs - 1, true)]
    [InlineData(DecisionState.Done, GrantCore.RetryWindowMs, false)]
    [InlineData(DecisionState.Failed, 0, false)]
    [InlineData(DecisionState.Denied, 0, false)]
    public void An_identical_call_is_a_retry_while_the_first_is_open_or_just_done(
        DecisionState state, long nowMs, bool expected) =>
        Assert.Equal(expected, GrantCore.IsRetry(new Decision { State = state }, nowMs));

    [Fact]
    public void A_device_gets_only_what_its_tools_need()
    {
        Assert.Equal([Permission.Token], GrantPermissions.Derive(["search", "create_content"]));
        Assert.Equal(
            [Permission.Follow, Permission.Post], GrantPermissions.Derive(["delete_post", "create_post", "follow"]));
    }

    private static Grant Create(CreateGrantRequest request) =>
        GrantCore.Create(request, maxActsPerHour: 600, maxBudgetMicros: 100, nowMs: 0);

    private static CallRefusedException Refusal(Action action) => Assert.Throws<CallRefusedException>(action);
}
