namespace Vivim.Chain.Pool;

/// <summary>
/// Lets a node's single calls for one partition share a message, and so its round trips to the verifiers, the ledger and
/// the journal. Calls that arrive while a message is under way join the next, so the messages grow with the load and a lone
/// call waits for nothing. Thread-safe.
/// </summary>
/// <param name="ask">Asks the partition.</param>
internal sealed class SingleSubmissions(Func<SubmitTransactions, Task<SubmitOutcomes>> ask, TimeProvider clock)
{
    /// <summary>How long calls wait for the previous answer, which may be lost with a partition that moves.</summary>
    internal static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(250);

    private readonly Lock gate = new();
    private readonly Queue<Call> waiting = new();
    private bool isSending;

    /// <summary>Submits a request that has one transaction. It fails as <c>ask</c> does.</summary>
    public Task<SubmitOutcomes> Submit(SubmitTransactions request)
    {
        var call = new Call(request);
        bool isFirst;
        lock (gate)
        {
            waiting.Enqueue(call);
            isFirst = !isSending;
            isSending = true;
        }

        if (isFirst) _ = SendAll();
        return call.Answer.Task;
    }

    private static SubmitTransactions Merge(List<SubmitTransactions> requests) => requests is [var only]
        ? only
        : new(requests[0].Partition, requests.ConvertAll(one => one.Transactions[0]), requests.Max(one => one.Height))
        {
            Origin = SubmitTransactions.SharedOrigin,
            Calls = requests.ConvertAll(one => new SubmitCall(one.Origin, one.TraceParent)),
        };

    private async Task SendAll()
    {
        while (TakeCalls() is { Count: > 0 } calls)
        {
            var sending = Send(calls);
            if (calls.Count == SubmitTransactions.MaxTransactions) continue;
            await sending.WaitAsync(MaxWait, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task Send(List<Call> calls)
    {
        try
        {
            var answer = await ask(Merge(calls.ConvertAll(call => call.Request)));
            for (var i = 0; i < calls.Count; i++) calls[i].Answer.SetResult(new SubmitOutcomes([answer.Outcomes[i]]));
        }
        catch (Exception e)
        {
            foreach (var call in calls) call.Answer.TrySetException(e);
        }
    }

    private List<Call> TakeCalls()
    {
        lock (gate)
        {
            var calls = new List<Call>();
            while (calls.Count < SubmitTransactions.MaxTransactions && waiting.TryDequeue(out var call)) calls.Add(call);
            isSending = calls.Count > 0;
            return calls;
        }
    }

    private sealed record Call(SubmitTransactions Request)
    {
        public TaskCompletionSource<SubmitOutcomes> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
