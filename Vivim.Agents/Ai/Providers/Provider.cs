namespace Vivim.Agents.Ai.Providers;

/// <summary>One of the six providers.</summary>
/// <param name="Address">The usual base address. Empty if there is none.</param>
internal sealed record Provider(string Name, string Address)
{
    public const string OpenAi = "openai";
    public const string Anthropic = "anthropic";
    public const string Google = "google";
    public const string Mistral = "mistral";
    public const string Ollama = "ollama";
    public const string Local = "local";

    public static readonly IReadOnlyList<Provider> All =
    [
        new(OpenAi, "https://api.openai.com/v1") { Embeddings = "embeddings" },
        new(Anthropic, "https://api.anthropic.com"),
        new(Google, "https://generativelanguage.googleapis.com"),
        new(Mistral, "https://api.mistral.ai/v1") { Embeddings = "embeddings" },
        new(Ollama, "http://127.0.0.1:11434") { Embeddings = "v1/embeddings", NeedsSecret = false },
        new(Local, "") { Embeddings = "embeddings", NeedsSecret = false },
    ];

    /// <summary>The path of the provider's embeddings in OpenAI's format, or null.</summary>
    public string? Embeddings { get; private init; }

    public bool NeedsSecret { get; private init; } = true;

    public static Provider? Find(string name) => All.FirstOrDefault(provider => provider.Name == name);

    /// <summary>Adds the headers that carry a secret.</summary>
    public void Authorize(HttpRequestMessage request, string secret)
    {
        switch (Name)
        {
            case Anthropic:
                request.Headers.Add("x-api-key", secret);
                request.Headers.Add("anthropic-version", "2023-06-01");
                break;
            case Google:
                request.Headers.Add("x-goog-api-key", secret);
                break;
            default:
                if (secret.Length > 0) request.Headers.Authorization = new("Bearer", secret);
                break;
        }
    }
}
