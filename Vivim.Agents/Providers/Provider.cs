using System.ClientModel;
using System.ClientModel.Primitives;
using Anthropic;
using Microsoft.Extensions.AI;
using OllamaSharp;
using OpenAI;
using OpenAI.Chat;

namespace Vivim.Agents.Providers;

/// <summary>One of the six providers. Each speaks its own wire format through its usual library, whose retries are off.</summary>
/// <param name="Address">The usual base address. Empty if there is none.</param>
/// <param name="Connect">Makes the client for one attempt at a model.</param>
internal sealed record Provider(string Name, string Address, Func<ProviderLine, string, IChatClient> Connect)
{
    public const string Local = "local";

    public static readonly IReadOnlyList<Provider> All =
    [
        new("openai", "https://api.openai.com/v1", OpenAi) { Embeddings = "embeddings", Batches = new OpenAiBatches() },
        new("anthropic", "https://api.anthropic.com", Claude) { Batches = new AnthropicBatches() },
        new("google", "https://generativelanguage.googleapis.com", Gemini),
        new("mistral", "https://api.mistral.ai/v1", Mistral) { Embeddings = "embeddings" },
        new("ollama", "http://127.0.0.1:11434", Ollama) { Embeddings = "v1/embeddings", NeedsSecret = false },
        new(Local, "", Compatible) { Embeddings = "embeddings", NeedsSecret = false },
    ];

    /// <summary>The path of the provider's embeddings in OpenAI's format, or null.</summary>
    public string? Embeddings { get; private init; }

    /// <summary>The provider's batch endpoint, or null if the node knows none.</summary>
    public IBatchEndpoint? Batches { get; private init; }

    public bool NeedsSecret { get; private init; } = true;

    public static Provider? Find(string name) => All.FirstOrDefault(provider => provider.Name == name);

    private static IChatClient OpenAi(ProviderLine line, string model) => new ChatClient(
        model,
        new ApiKeyCredential(line.Secret.Length > 0 ? line.Secret : "none"),
        new OpenAIClientOptions
        {
            Endpoint = line.Address,
            Transport = new HttpClientPipelineTransport(line.Http),
            RetryPolicy = new ClientRetryPolicy(maxRetries: 0),
            NetworkTimeout = Timeout.InfiniteTimeSpan,
        }).AsIChatClient();

    /// <summary>A server that ignored the newer name of the output limit would write more than was reserved.</summary>
    private static IChatClient Compatible(ProviderLine line, string model)
    {
        line.Rename("max_completion_tokens", "max_tokens");
        return OpenAi(line, model);
    }

    /// <summary>Mistral refuses fields that it does not know, and always ends a stream with its usage.</summary>
    private static IChatClient Mistral(ProviderLine line, string model)
    {
        line.Rename("stream_options", null);
        line.Rename("seed", "random_seed");
        return Compatible(line, model);
    }

    private static IChatClient Claude(ProviderLine line, string model) => new AnthropicClient
    {
        ApiKey = line.Secret,
        AuthToken = null,
        BaseUrl = line.Address.AbsoluteUri.TrimEnd('/'),
        HttpClient = line.Http,
        MaxRetries = 0,
        Timeout = TimeSpan.FromDays(1),
    }.AsIChatClient(model);

    private static IChatClient Gemini(ProviderLine line, string model) => new Google.GenAI.Client(
        vertexAI: false,
        apiKey: line.Secret,
        httpOptions: new() { BaseUrl = line.Address.AbsoluteUri.TrimEnd('/'), RetryOptions = new() { Attempts = 1 } },
        clientOptions: new() { HttpClientFactory = () => line.Http }).AsIChatClient(model);

    private static OllamaApiClient Ollama(ProviderLine line, string model)
    {
        if (line.Secret.Length > 0) line.Http.DefaultRequestHeaders.Authorization = line.Bearer;
        return new OllamaApiClient(line.Http, model);
    }
}
