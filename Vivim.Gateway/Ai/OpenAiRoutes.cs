using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Mvc;
using Vivim.Gateway.Errors;

namespace Vivim.Gateway.Ai;

/// <summary>The OpenAI-compatible routes, through which programs use the node's keys (docs/guides/ai.md#the-openai-routes).</summary>
internal static class OpenAiRoutes
{
    public static void Map(IEndpointRouteBuilder app)
    {
        object[] metadata = [new OwnErrorForm(OpenAiCall.Refuse), new RequestSizeLimitAttribute(OpenAiCall.MaxRequestBytes)];
        app.MapPost("/v1/chat/completions", OpenAiCall.Serve(ChatCompletions.Serve)).WithMetadata(metadata);
        app.MapPost("/v1/responses", OpenAiCall.Serve(call => new Responses(call).Serve())).WithMetadata(metadata);
        app.MapPost("/v1/embeddings", OpenAiCall.Serve(Embed)).WithMetadata(metadata);
        app.MapGet("/v1/models", OpenAiCall.Serve(ListModels)).WithMetadata(metadata);
    }

    private static async Task ListModels(OpenAiCall call)
    {
        var models = (await call.Calls.Models(call.Order, call.Aborted))
            .Select(served => new { Id = served.Model, Object = "model", Created = 0, OwnedBy = served.Provider });
        await call.Answer(new { Object = "list", Data = models }, null);
    }

    private static async Task Embed(OpenAiCall call)
    {
        var (model, texts, others) =
            await call.Read(request => (request.Required("model"), TextsOf(request.GetProperty("input")), OthersOf(request)));
        var (answer, receipt) = await call.Calls.Embed(call.Order with { Model = model }, texts, others, call.Aborted);
        await call.Answer(answer, receipt);
    }

    private static List<string> TextsOf(JsonElement input) => input.ValueKind == JsonValueKind.String
        ? [input.GetString()!]
        : [.. input.EnumerateArray().Select(text => text.GetString() ?? throw new JsonException())];

    private static JsonObject OthersOf(JsonElement request)
    {
        var others = new JsonObject();
        if (request.Text("encoding_format") is { } format) others["encoding_format"] = format;
        if (request.Field("dimensions") is { } dimensions) others["dimensions"] = dimensions.GetInt32();
        return others;
    }
}
