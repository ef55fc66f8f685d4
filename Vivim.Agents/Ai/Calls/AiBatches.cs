using Google.Protobuf;
using Vivim.Agents.Ai.Batches;
using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Prices;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>Sends prompts to a provider's batch endpoint. Each prompt is a call of its own in the ledger, at the batch's price.</summary>
public sealed class AiBatches
{
    private const int MaxPrompts = 100;

    /// <summary>Providers promise a day. The rest leaves time for the next poll.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromHours(30);

    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(25);

    private readonly AiCalls calls;
    private readonly ModelGate gate;
    private readonly Reservations reservations;
    private readonly KeyLedger ledger;
    private readonly AiStores stores;

    internal AiBatches(AiCalls calls, ModelGate gate, Reservations reservations, KeyLedger ledger, AiStores stores)
    {
        this.calls = calls;
        this.gate = gate;
        this.reservations = reservations;
        this.ledger = ledger;
        this.stores = stores;
    }

    /// <summary>Reserves all prompts on the first key that can batch the model, and submits them.</summary>
    /// <exception cref="CallRefusedException">No key can batch the model, the budget is too small, or the provider has refused.</exception>
    public async Task<V1.AiBatch> Submit(V1.SubmitBatchRequest request, string caller, CancellationToken cancellation)
    {
        if (request.Prompts.Count is 0 or > MaxPrompts) throw ErrorReason.InvalidArgument.Because($"a batch has 1 to {MaxPrompts} prompts");
        var order = new CallOrder(request.Model, caller, CallPurpose.Batch);
        var output = calls.OutputLimit(request.MaxOutputTokens);
        await gate.RequireOpen(order, cancellation);
        var route = (await calls.Routes(order, CanBatch, "has a price for batches", cancellation))[0];
        var record = new BatchRecord { Price = route.Price };
        try
        {
            foreach (var prompt in request.Prompts)
            {
                var input = TokenBound.PerCall + TokenBound.PerMessage + TokenBound.OfText(route.Price.Tokenizer, prompt);
                var entry = reservations.Entry(order, route, new(input, output), route.Price.BatchPercent);
                record.Calls.Add((await reservations.Reserve(order, entry, Window)).Call);
            }

            var prompts = record.Calls.Select(call => call.Id)
                .Zip(request.Prompts, (id, text) => new BatchPrompt(id, text));
            var key = await RequireKey(route.Key.Name, cancellation);
            var client = await gate.Admit(order, record.Calls, key.Key, key.Current, cancellation);
            var endpoint = FindEndpoint(route.Key.Provider)!;
            record.RemoteId = await Ask(client, limit => endpoint.Submit(client, route.Model, prompts, output, limit));
        }
        catch (Exception e)
        {
            var reason = (e as CallRefusedException)?.Reason ?? ErrorReason.CallCancelled;
            var phase = reason == ErrorReason.ProviderBrokeOff ? V1.AiCallPhase.InDoubt : V1.AiCallPhase.Failed;
            await Task.WhenAll(record.Calls.Select(call => reservations.Settle(Reservations.Ended(call, phase, reason.Name))));
            throw;
        }

        var id = $"batch-{record.Calls[0].Id}";
        await stores.Run(() => stores.Batches.Add(id, ledger.NowMs, record.ToByteArray()), CancellationToken.None);
        return new() { Id = id };
    }

    /// <summary>
    /// Asks the provider for a batch. If it has ended, matches the results to the calls by their ids, and settles the calls.
    /// </summary>
    /// <exception cref="CallRefusedException">AI_RECORD_UNKNOWN, or the provider cannot be asked.</exception>
    public async Task<V1.AiBatch> Get(V1.GetBatchRequest request, CancellationToken cancellation)
    {
        var record = BatchRecord.Parser.ParseFrom(
            await stores.Run(() => stores.Batches.Find(request.Id), cancellation)
                ?? throw ErrorReason.AiRecordUnknown.Because("there is no such batch"));
        var endpoint = FindEndpoint(record.Calls[0].Provider)!;
        var client = gate.AdmitPoll(await RequireKey(record.Calls[0].ProviderKey, cancellation));
        client.MaxAnswerBytes = 48 << 20;
        var outcome = await Ask(client, async limit =>
        {
            var found = await endpoint.Poll(client, record.RemoteId, limit);
            if (found is null && request.Cancel) await endpoint.Cancel(client, record.RemoteId, limit);
            return found;
        });
        if (outcome is null) return new() { Id = request.Id };
        var answers = record.Calls.Select(call => CreateAnswer(call, record.Price, outcome, client)).ToList();
        var keys = await Task.WhenAll(answers.Select(answer => ledger.Settle(answer.Call.ProviderKey, answer.Call)));
        if (keys.All(key => key is not null) && await stores.Run(() => stores.Batches.Close(request.Id), cancellation))
        {
            await gate.Record(new("", record.Calls[0].Caller, CallPurpose.Batch), answers.Select(answer => answer.Call));
        }

        return new() { Id = request.Id, HasEnded = true, Answers = { answers } };
    }

    /// <summary>Settles the batches that have ended without anybody asking for them.</summary>
    /// <returns>How many batches have ended.</returns>
    internal async Task<int> PollOpen(CancellationToken cancellation)
    {
        var ended = 0;
        foreach (var id in await stores.Run(stores.Batches.Open, cancellation))
        {
            try
            {
                if ((await Get(new() { Id = id }, cancellation)).HasEnded) ended++;
            }
            catch (CallRefusedException)
            {
                // The next run asks again. If no run gets an answer, the batch's calls end in doubt.
            }
        }

        return ended;
    }

    private static IBatchEndpoint? FindEndpoint(string provider) => provider switch
    {
        Provider.OpenAi => new OpenAiBatches(),
        Provider.Anthropic => new AnthropicBatches(),
        _ => null,
    };

    private static bool CanBatch(Route route) =>
        route.Price.BatchPercent > 0 && FindEndpoint(route.Key.Provider) is not null;

    private static V1.BatchAnswer CreateAnswer(
        V1.AiCall call, V1.ModelPrice price, BatchOutcome outcome, ProviderClient client)
    {
        var result = outcome.Results.FirstOrDefault(one => one.Id == call.Id);
        if (result is { Failure: null })
        {
            var answered = Reservations.Answered(call, price, result.Usage, tier: null, price.BatchPercent);
            return new() { Call = answered, Answer = result.Text };
        }

        return new()
        {
            Call = Reservations.Ended(call, V1.AiCallPhase.Failed, "NOT_ANSWERED_IN_BATCH"),
            Failure = client.Quote(result?.Failure ?? outcome.Failure),
        };
    }

    /// <summary>A caller who leaves must not break off a submission, which would leave every prompt in doubt.</summary>
    private static async Task<T> Ask<T>(ProviderClient client, Func<CancellationToken, Task<T>> ask)
    {
        using var limit = new CancellationTokenSource(RequestLimit);
        try
        {
            return await ask(limit.Token);
        }
        catch (Exception e)
        {
            throw client.Explain(e).Refusal;
        }
    }

    private async Task<KeyRecord> RequireKey(string key, CancellationToken cancellation)
    {
        var record = (await ledger.Keys(cancellation, TimeSpan.Zero))[key];
        return record.Current is null ? throw record.Key.Unusable(ledger.NowMs)! : record;
    }
}
