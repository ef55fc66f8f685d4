using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;
using Vivim.Agents.Budgets;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Prices;
using Vivim.Agents.Providers;
using Vivim.Agents.Secrets;
using Vivim.Agents.Settings;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Calls;

/// <summary>
/// Calls models within the budgets of the keys (docs/guides/ai.md). Every call is logged before it begins.
/// Each method throws <see cref="CallRefusedException"/> with a reason of the section AI in docs/spec/errors.md. Thread-safe.
/// </summary>
public sealed class AiCalls
{
    /// <summary>
    /// The longest answer has this many bytes for each token, since a stream wraps every token in JSON, and a megabyte more.
    /// </summary>
    private const int AnswerBytesPerToken = 512;

    private const int MaxEmbeddingInputs = 256;

    /// <summary>A stranger can make the node read its keys this often, and no more.</summary>
    private static readonly TimeSpan Reread = TimeSpan.FromMilliseconds(200);

    private readonly AiSettings settings;
    private readonly KeyLedger ledger;
    private readonly PriceList prices;
    private readonly Reservations reservations;
    private readonly Attempts attempts;
    private readonly TimeProvider clock;

    internal AiCalls(
        AiSettings settings, KeyLedger ledger, PriceList prices, Reservations reservations, Attempts attempts, TimeProvider clock) =>
        (this.settings, this.ledger, this.prices, this.reservations, this.attempts, this.clock) =
        (settings, ledger, prices, reservations, attempts, clock);

    private delegate Task<T> Exchange<T>(IChatClient client, Attempt attempt, ChatOptions options, CancellationToken cancellation);

    /// <summary>Makes an order that a virtual key pays for.</summary>
    /// <param name="caller">The name that the log shows.</param>
    public async Task<CallOrder> Authenticate(string secret, string caller, CancellationToken cancellation)
    {
        var (name, hash) = (VirtualSecret.NameIn(secret) ?? throw ErrorReason.ApiKeyInvalid.Because(), VirtualSecret.HashOf(secret));
        var record = Find(await ledger.Keys(cancellation));
        if (record is null)
        {
            // Another node may just have created or rotated the key.
            await Task.Delay(Reread, clock, cancellation);
            record = Find(await ledger.Keys(cancellation, Reread)) ?? throw ErrorReason.ApiKeyInvalid.Because();
        }

        return record.Key.Unusable(ledger.NowMs) is { } refusal ? throw refusal : new("", caller) { VirtualKey = name, Hash = hash };

        KeyRecord? Find(IReadOnlyDictionary<string, KeyRecord> keys) =>
            keys.GetValueOrDefault(name) is { } found && found.Accepts(hash, ledger.NowMs) ? found : null;
    }

    /// <summary>Lists the models that an order could name.</summary>
    public async Task<IReadOnlyList<V1.ServedModel>> Models(CallOrder order, CancellationToken cancellation) =>
    [
        .. from route in (await Router(cancellation)).Served(order)
           group route.Key.Name by (route.Key.Provider, route.Model) into keys
           orderby keys.Key.Provider, keys.Key.Model
           select new V1.ServedModel { Provider = keys.Key.Provider, Model = keys.Key.Model, ProviderKeys = { keys.Order() } },
    ];

    /// <summary>Lists the providers, with their usable keys.</summary>
    public async Task<IReadOnlyList<V1.AiProvider>> Providers(CancellationToken cancellation)
    {
        var keys = (await ledger.Keys(cancellation)).Values.Select(record => record.Key).Where(key => key.Unusable(ledger.NowMs) is null)
            .OrderBy(key => key.Name, StringComparer.Ordinal).ToLookup(key => key.Provider);
        return [.. Provider.All.Select(provider => new V1.AiProvider
        {
            Name = provider.Name,
            ProviderKeys = { keys[provider.Name].Select(key => key.Name) },
            Resting = { keys[provider.Name].Select(
                key => attempts.Resting(key) is { } why ? $"{key.Name}: {why.Reason.Name}" : null).OfType<string>() },
        })];
    }

    /// <summary>Gets a whole answer.</summary>
    public Task<(ChatResponse Answer, CallReceipt Receipt)> Chat(
        CallOrder order, IReadOnlyList<ChatMessage> messages, ChatOptions options, CancellationToken cancellation) =>
        Talk(order, messages, options, Whole(messages), cancellation);

    /// <summary>
    /// Passes on each piece of an answer as it arrives. After the first piece, a failure ends the call instead of repeating it.
    /// </summary>
    /// <param name="write">Takes text or a tool call, and the entry of the attempt that is answering.</param>
    public Task<(ChatFinishReason Finish, CallReceipt Receipt)> Stream(
        CallOrder order,
        IReadOnlyList<ChatMessage> messages,
        ChatOptions options,
        Func<AIContent, V1.AiCall, Task> write,
        CancellationToken cancellation) => Talk(order, messages, options, Piecewise(messages, write), cancellation);

    /// <summary>Passes a request for embeddings in OpenAI's format to a provider, and returns the provider's JSON.</summary>
    /// <param name="texts">The request's input, at most 256 texts.</param>
    /// <param name="request">The other fields. The node sets the model and the input.</param>
    public async Task<(byte[] Answer, CallReceipt Receipt)> Embed(
        CallOrder order, IReadOnlyList<string> texts, JsonObject request, CancellationToken cancellation)
    {
        if (texts.Count is 0 or > MaxEmbeddingInputs)
            throw ErrorReason.InvalidArgument.Because($"input has 1 to {MaxEmbeddingInputs} texts");
        var routes =
            await Routes(order, route => route.Provider.Embeddings is not null && !route.IsEmbedded, "makes embeddings", cancellation);
        var work = new CallWork<byte[]>(
            route => new(texts.Sum(text => TokenBound.PerMessage + TokenBound.OfText(route.Price.Tokenizer, text)), 0),
            async (attempt, limit) =>
            {
                (request["model"], request["input"]) =
                    (attempt.Route.Model, new JsonArray([.. texts.Select(text => JsonValue.Create(text))]));
                attempt.Line.MaxAnswerBytes = texts.Count * (128L << 10);
                if (attempt.Line.Secret.Length > 0) attempt.Line.Http.DefaultRequestHeaders.Authorization = attempt.Line.Bearer;
                using var response = await attempt.Line.Http.PostAsJsonAsync(attempt.Route.Provider.Embeddings, request, limit);
                var answer = await response.Content.ReadAsByteArrayAsync(limit);
                attempt.Usage = new() { InputTokens = (long?)JsonNode.Parse(answer)?["usage"]?["prompt_tokens"] ?? 0 };
                return answer;
            });
        return await attempts.Run(order, routes, work, cancellation);
    }

    internal async Task<Router> Router(CancellationToken cancellation) =>
        new((await ledger.Keys(cancellation)).ToDictionary(known => known.Key, known => known.Value.Key), prices, ledger.NowMs);

    /// <summary>The routes of an order whose models are able to do something.</summary>
    /// <param name="ability">What they must do, for the message of a refusal.</param>
    internal async Task<IReadOnlyList<Route>> Routes(
        CallOrder order, Func<Route, bool> isAble, string ability, CancellationToken cancellation)
    {
        var routes = (await Router(cancellation)).Routes(order, settings.ModelsAt(clock.GetUtcNow())).Where(isAble).ToList();
        if (routes.Count == 0) throw ErrorReason.ModelUnknown.Because($"name a model that {ability}");
        if (routes.Any(route => route is { IsEmbedded: true, Key.CreatedAtMs: 0 })) await reservations.CreateEmbedded(cancellation);
        foreach (var route in routes) await TokenBound.Load(route.Price.Tokenizer);
        return routes;
    }

    /// <param name="wanted">0 or null for the node's setting.</param>
    internal int OutputLimit(long? wanted) => wanted is null or 0 ? settings.MaxOutputTokens
        : wanted is > 0 and <= AiSettings.MostOutputTokens ? (int)wanted
        : throw ErrorReason.InvalidArgument.Because($"the output limit is 1 to {AiSettings.MostOutputTokens} tokens");

    private static V1.AiUsage? UsageOf(UsageDetails? usage) =>
        usage is not { InputTokenCount: { } input, OutputTokenCount: { } output } ? null : new()
        {
            InputTokens = input,
            CachedTokens = usage.CachedInputTokenCount ?? 0,
            CacheWriteTokens = usage.AdditionalCounts?.GetValueOrDefault("CacheCreationInputTokens") ?? 0,
            // Google's library leaves the thoughts out of the output, although Google charges them.
            OutputTokens = output < 0 ? output : Math.Max(output, usage.TotalTokenCount - input ?? 0),
            ReasoningTokens = usage.ReasoningTokenCount ?? 0,
        };

    private static Exchange<ChatResponse> Whole(IReadOnlyList<ChatMessage> messages) => async (client, attempt, options, cancellation) =>
    {
        var response = await client.GetResponseAsync(messages, options, cancellation);
        attempt.Usage = UsageOf(response.Usage);
        return response;
    };

    private static Exchange<ChatFinishReason> Piecewise(IReadOnlyList<ChatMessage> messages, Func<AIContent, V1.AiCall, Task> write) =>
        async (client, attempt, options, cancellation) =>
        {
            ChatFinishReason? finish = null;
            await foreach (var update in client.GetStreamingResponseAsync(messages, options, cancellation))
            {
                finish = update.FinishReason ?? finish;
                foreach (var content in update.Contents)
                {
                    // Some providers count as they go. Only a count at the end is the whole.
                    if (content is UsageContent usage && finish is not null) attempt.Usage = UsageOf(usage.Details);
                    if (content is not (TextContent { Text.Length: > 0 } or FunctionCallContent)) continue;
                    attempt.HasOutput = true;
                    await write(content, attempt.Call);
                }
            }

            return finish ?? throw new EndOfStreamException();
        };

    private async Task<(T, CallReceipt)> Talk<T>(
        CallOrder order, IReadOnlyList<ChatMessage> messages, ChatOptions options, Exchange<T> talk, CancellationToken cancellation)
    {
        var limited = options.Clone();
        var output = OutputLimit(options.MaxOutputTokens);
        (limited.MaxOutputTokens, order) = (output, order with { Tools = [.. options.Tools?.Select(tool => tool.Name) ?? []] });
        var hasImages = messages.SelectMany(message => message.Contents).Any(content => content is DataContent or UriContent);
        var routes = await Routes(order, route => !hasImages || route.Price.ImageTokens > 0, "takes images", cancellation);
        var work = new CallWork<T>(
            route => new(TokenBound.OfCall(route.Price.Tokenizer, route.Price.ImageTokens, messages, limited), output),
            async (attempt, limit) =>
            {
                attempt.Line.MaxAnswerBytes = (1 << 20) + ((long)output * AnswerBytesPerToken);
                var route = attempt.Route;
                using var client = route.IsEmbedded ? new EmbeddedModel() : route.Provider.Connect(attempt.Line, route.Model);
                return await talk(client, attempt, limited, limit);
            });
        return await attempts.Run(order, routes, work, cancellation);
    }
}
