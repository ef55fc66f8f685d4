using Vivim.Agents.Exchanges;

namespace Vivim.Tests.Agents.Exchanges;

public sealed class TurnCoreTests
{
    [Theory]
    [InlineData(0, 0, false, 1)]
    [InlineData(3, 15, false, 4)]
    [InlineData(4, 0, false, null)]
    [InlineData(0, 16, false, null)]
    [InlineData(3, 0, true, 1)]
    [InlineData(4, 0, true, null)]
    public void An_exchange_ends_at_its_limit_and_waiting_does_not_reopen_it(
        int previous, int inThread, bool isUnprompted, int? next) =>
        Assert.Equal(next, TurnCore.FindNextTurn(new EarlierTurns(previous, inThread, isUnprompted), limit: 4, threadLimit: 16));
}
