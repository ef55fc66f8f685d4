using System.Threading.Channels;
using Vivim.Chain.Pool;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Pool;

public sealed class SingleSubmissionsTests
{
    private readonly FakeTimeProvider clock = new();
    private readonly Channel<Question> questions = Channel.CreateUnbounded<Question>();
    private readonly SingleSubmissions singles;

    public SingleSubmissionsTests() => singles = new SingleSubmissions(Ask, clock);

    [Fact]
    public async Task Calls_that_come_during_a_message_share_the_next_and_each_gets_its_own_outcome()
    {
        SubmitTransactions[] requests = [Request(1), Request(2), Request(3)];
        var answers = Array.ConvertAll(requests, singles.Submit);

        var first = await NextQuestion();
        Assert.Same(requests[0], first.Message);
        first.Accept();
        var second = await NextQuestion();
        second.Accept();

        Assert.Equal(["192.0.2.2", "192.0.2.3"], second.Message.Calls.Select(call => call.Origin));
        Assert.Equal(3UL, second.Message.Height);
        Assert.Equal(
            requests.Select(request => request.Transactions[0].IdOn(TestChain.ChainId)),
            (await Task.WhenAll(answers)).Select(answer => Assert.Single(answer.Outcomes).TransactionId));
    }

    [Fact]
    public async Task A_lost_answer_holds_up_later_calls_only_briefly_and_fails_only_its_own()
    {
        var lost = singles.Submit(Request(1));
        var later = singles.Submit(Request(2));
        var first = await NextQuestion();

        clock.Advance(SingleSubmissions.MaxWait);
        (await NextQuestion()).Accept();
        Assert.Single((await later).Outcomes);

        first.Answer.SetException(new TimeoutException());
        await Assert.ThrowsAsync<TimeoutException>(() => lost);
    }

    [Fact]
    public async Task A_flood_from_one_address_goes_under_its_own_name()
    {
        var flood = Request(1);
        for (var i = 0; i <= SingleSubmissions.MaxCallsOfOrigin; i++) _ = singles.Submit(flood);
        _ = singles.Submit(Request(2));

        var first = await NextQuestion();
        Assert.Same(flood, (await NextQuestion()).Message);
        first.Accept();

        var shared = (await NextQuestion()).Message;
        Assert.Equal(SingleSubmissions.MaxCallsOfOrigin, shared.Calls.Count);
        Assert.Equal("192.0.2.2", shared.Calls[^1].Origin);
    }

    private static SubmitTransactions Request(ulong number) =>
        new(0, [new Person($"person {number}").Register()], number) { Origin = $"192.0.2.{number}" };

    private Task<Question> NextQuestion() => questions.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(20));

    private Task<SubmitOutcomes> Ask(SubmitTransactions message)
    {
        var question = new Question(message);
        questions.Writer.TryWrite(question);
        return question.Answer.Task;
    }

    private sealed record Question(SubmitTransactions Message)
    {
        public TaskCompletionSource<SubmitOutcomes> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Accept() => Answer.SetResult(new SubmitOutcomes([.. Message.Transactions.Select(ToOutcome)]));

        private static SubmitOutcome ToOutcome(TransactionEnvelope envelope) => new(envelope.IdOn(TestChain.ChainId), null, null);
    }
}
