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

    /// <summary>
    /// An address's further calls go alone, under its own name. The partition takes a shared message for one address's,
    /// so a flood in it would use up everybody's share.
    /// </summary>
    internal const int MaxCallsOfOrigin = 64;

    private readonly Lock gate = new();
    private readonly OriginShares unanswered = new();
    private readonly Queue<Call> waiting = new();
    private bool isSending;

    /// <summary>Submits a request that has one transaction. It fails as <c>ask</c> does.</summary>
    public Task<SubmitOutcomes> Submit(SubmitTransactions request)
    {
        var call = new Call(request);
        bool isShared, isFirst;
        lock (gate)
        {
            isShared = !unanswered.HasHadItsShare(request.Origin, MaxCallsOfOrigin);
            isFirst = isShared && !isSending;
            if (isShared)
            {
                unanswered.Add(request.Origin);
                waiting.Enqueue(call);
                isSending = true;
            }
        }

        if (!isShared) return ask(request);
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

        lock (gate) calls.ForEach(call => unanswered.GiveBack(call.Request.Origin));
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
