using System.Text.Json;
using Vivim.Agents.Ai.Exchanges;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Calls;

/// <summary>A request that makes a model write: a chat completion or a response.</summary>
public abstract class GenerationCall : ModelCall
{
    private const int MaxChoices = 128;

    /// <summary>A stream wraps every token in JSON.</summary>
    private const int AnswerBytesPerToken = 512;

    /// <summary>Twenty alternatives for a token take about four times as much as its chunk.</summary>
    private const int LogprobsFactor = 8;

    private readonly int? outputLimit;
    private readonly int choices;

    /// <param name="list">The field that holds the conversation.</param>
    private protected GenerationCall(ReadOnlyMemory<byte> body, string list)
        : base(body)
    {
        var fields = Json.ReadFields();
        IsStream = fields.Flag("stream") ?? false;
        choices = fields.Integer("n", 1, MaxChoices) ?? 1;
        outputLimit = ((string[])["max_completion_tokens", "max_output_tokens", "max_tokens"])
            .Select(name => fields.Integer(name, 0, AiSettings.MostOutputTokens))
            .FirstOrDefault(limit => limit > 0);
        Survey = new RequestSurvey(Json, list);
    }

    internal override IReadOnlyList<string> Tools => Survey.Tools;

    internal override string Ability => "takes images";

    internal RequestSurvey Survey { get; }

    private bool AsksForReasoning =>
        (Json.Root.Text("reasoning_effort") ?? Json.Root.Get("reasoning").Text("effort")) is not (null or "none")
        || Json.Root.Get("thinking").Text("type") is "enabled" or "adaptive";

    private bool AsksForLogprobs =>
        Json.Root.Get("logprobs").ValueKind == JsonValueKind.True || Json.Root.Number("top_logprobs") > 0;

    internal override bool CanBeServedBy(Route route) => Survey.Conversation.Images == 0 || route.Price.ImageTokens > 0;

    internal override PreparedAttempt Prepare(Route route, AiSettings settings)
    {
        var limit = outputLimit ?? settings.DefaultOutputLimit(CountReasoningTokens(route, settings));
        var exchange = CreateExchange(route, new ExchangeTarget(route.Provider, route.Model, limit, route.IsEmbedded));
        var options = Survey.Options.CountText(route.Price.Tokenizer);
        var conversation = Survey.Conversation.CountText(route.Price.Tokenizer)
            + (Survey.Conversation.Images * route.Price.ImageTokens);
        var size = new CallSize(options + conversation, (long)limit * choices);

        // A streamed response repeats the tools and the instructions three times.
        var perToken = AnswerBytesPerToken * (AsksForLogprobs ? LogprobsFactor : 1);
        return new(exchange, size, (1 << 20) + ((options + size.OutputTokens) * perToken));
    }

    private protected abstract Exchange CreateExchange(Route route, ExchangeTarget target);

    private long CountReasoningTokens(Route route, AiSettings settings) =>
        Json.Root.Get("thinking").Number("budget_tokens")
            ?? (route.Price.Reasons || AsksForReasoning ? settings.ReasoningTokens : 0);
}
