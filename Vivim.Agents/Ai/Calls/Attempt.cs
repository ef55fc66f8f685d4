using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Ai.Exchanges;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>What every attempt needs of its node.</summary>
internal sealed record AttemptContext(
    AiSettings Settings, Reservations Reservations, ModelGate Gate, Embedder Embedder, TimeProvider Clock);

/// <summary>
/// One reserved try of a call at one route. Disposing it settles the reservation, however the try has ended.
/// </summary>
internal sealed class Attempt : IAsyncDisposable
{
    private readonly AttemptContext context;
    private readonly CallOrder order;
    private readonly Route route;
    private readonly ReservedCall reserved;
    private readonly PreparedAttempt prepared;
    private readonly CancellationToken callerGone;
    private readonly CancellationTokenSource timeout;
    private readonly CancellationTokenSource either;
    private readonly Queue<KeySecret?> secrets;
    private ProviderClient? client;
    private IAsyncEnumerator<ProviderMessage>? messages;
    private long begun;
    private bool isAdmitted;
    private bool isSettled;

    public Attempt(
        AttemptContext context, CallOrder order, Route route, ReservedCall reserved, PreparedAttempt prepared,
        CancellationToken cancellation)
    {
        this.context = context;
        this.order = order;
        this.route = route;
        this.reserved = reserved;
        this.prepared = prepared;
        callerGone = cancellation;
        timeout = new CancellationTokenSource(context.Settings.Timeout, context.Clock);
        either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        secrets = new(reserved.Record.Secrets(context.Clock.GetUtcNow().ToUnixTimeMilliseconds()).DefaultIfEmpty());
        begun = context.Clock.GetTimestamp();
    }

    public V1.AiCall Call => reserved.Call;

    public Exchange Exchange => prepared.Exchange;

    /// <summary>Once <see cref="Read"/> has returned false: why there is no answer, or null.</summary>
    public ProviderFailure? Failure { get; private set; }

    private AnswerProgress Progress => Exchange.Progress;

    /// <summary>Reads the provider's next message, and adds what the caller may get of it. It never throws.</summary>
    /// <returns>False if there is nothing more.</returns>
    public async Task<bool> Read(List<AnswerFrame> frames)
    {
        try
        {
            messages ??= await Send();
            if (!Progress.IsOver && await messages.MoveNextAsync())
            {
                Exchange.Read(messages.Current, Call, frames);
                return true;
            }

            Failure = Progress.Finish is null ? Explain(new EndOfStreamException()) : FindModelFailure();
            return false;
        }
        catch (Exception e)
        {
            // An answer that has its end and its count lacks nothing if the connection breaks afterwards.
            var isComplete = Progress is { Finish: not null, Usage: not null } && e is not ProviderErrorException;
            Failure = isComplete ? FindModelFailure() : Explain(e);
            await Close();

            // While a rotation overlaps, the former secret gets a second try.
            return Failure?.Refusal.Reason == ErrorReason.ProviderRefusedKey && secrets.Count > 0;
        }
    }

    /// <summary>Writes the outcome into the ledger. Call it once <see cref="Read"/> has returned false.</summary>
    public async Task<CallReceipt> Settle()
    {
        isSettled = true;
        var took = context.Clock.GetElapsedTime(begun);
        await Close();
        var outcome = Failure is null || Progress.Usage is not null
            ? Reservations.Answered(Call, route.Price, Progress.Usage, Progress.ServiceTier)
            : Reservations.Ended(Call, ChoosePhase(Failure), Failure.Refusal.Reason.Name);
        AttemptTrace.Record(outcome, Exchange, Failure, took);
        var payer = await context.Reservations.Settle(outcome);
        await context.Gate.Record(order, [outcome]);
        if (order.OnSettled is { } onSettled) await onSettled(outcome);
        return new(outcome, payer ?? reserved.Payer, took);
    }

    public async ValueTask DisposeAsync()
    {
        if (!isSettled)
        {
            Failure = new(ErrorReason.CallCancelled.Because(), FailureScope.Request);
            await Settle();
        }

        either.Dispose();
        timeout.Dispose();
    }

    private async Task<IAsyncEnumerator<ProviderMessage>> Send()
    {
        client = null;
        client = await context.Gate.Admit(
            order, isAdmitted ? [] : [Call], reserved.Record.Key, secrets.Dequeue(), either.Token);
        client.MaxAnswerBytes = prepared.MaxAnswerBytes;
        isAdmitted = true;
        begun = context.Clock.GetTimestamp();
        var answer = Exchange.OwnAnswer is { } own
            ? AsyncEnumerable.Repeat(new ProviderMessage(null, await own(either.Token)), 1)
            : client.Post(Exchange.Request, either.Token);
        return answer.GetAsyncEnumerator(either.Token);
    }

    private async Task Close()
    {
        if (messages is not null) await messages.DisposeAsync();
        messages = null;
    }

    private V1.AiCallPhase ChoosePhase(ProviderFailure failure)
    {
        var isAbandoned = failure.Refusal.Reason == ErrorReason.CallCancelled && client is { HasSent: true };
        return failure.MayBeCharged || Progress.HasOutput || isAbandoned ? V1.AiCallPhase.InDoubt : V1.AiCallPhase.Failed;
    }

    private ProviderFailure? FindModelFailure()
    {
        if (Progress.Finish != Finish.Failure) return null;
        var cause = client!.Quote(Progress.NativeFinish ?? "no answer");
        return new(ErrorReason.ModelFailed.Because($"the model has stopped with {cause}"), FailureScope.Request);
    }

    private ProviderFailure Explain(Exception thrown)
    {
        if (callerGone.IsCancellationRequested && thrown is not ProviderErrorException)
            return new(ErrorReason.CallCancelled.Because(), FailureScope.Request);
        if (client is null || (Exchange.OwnAnswer is not null && thrown is CallRefusedException))
            return new(thrown as CallRefusedException ?? ErrorReason.Internal.Because(), FailureScope.Request);

        // An error after work has been done is no free refusal, and is not worth buying again.
        var failure = client.Explain(thrown);
        if (Progress.Usage is not null)
            return new(ErrorReason.ModelFailed.Because(failure.Refusal.Message), FailureScope.Request);
        return Progress.HasOutput
            ? new(ErrorReason.ProviderBrokeOff.Because(failure.Refusal.Message), FailureScope.Caller)
            : failure;
    }
}
