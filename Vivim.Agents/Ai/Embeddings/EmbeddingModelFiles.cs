using System.Security.Cryptography;
using System.Text.Json;
using Vivim.Agents.Ai.Wire;
using Vivim.Protocol;

namespace Vivim.Agents.Ai.Embeddings;

/// <summary>The files of a sentence model, laid out as in a repository of Sentence Transformers.</summary>
internal sealed record EmbeddingModelFiles(string Folder)
{
    private const int DefaultWindow = 256;
    private const int MinWindow = 16;
    private const int MaxSettingsBytes = 4 << 20;

    /// <summary>Attention takes memory by the square of a window.</summary>
    private const int MaxWindow = 512;

    /// <summary>all-MiniLM-L6-v2, which the build puts beside the program.</summary>
    public static EmbeddingModelFiles BuiltIn { get; } =
        new(Path.Combine(AppContext.BaseDirectory, "models", "all-MiniLM-L6-v2"));

    public string? Model => Find("model.onnx") ?? Find("onnx/model.onnx");

    /// <summary>The vocabulary of a BERT model.</summary>
    public string? WordPieces => Find("vocab.txt");

    /// <summary>The tokenizer of an XLM-RoBERTa model.</summary>
    public string? SentencePieces => Find("sentencepiece.bpe.model");

    /// <summary>Whether the tokenizer drops case and accents.</summary>
    public bool IsUncased => ReadSetting("tokenizer_config.json", "do_lower_case").ValueKind != JsonValueKind.False;

    /// <summary>Whether the first token's vector stands for a text. Otherwise the mean of all does.</summary>
    public bool PoolsByFirstToken =>
        ReadSetting("1_Pooling/config.json", "pooling_mode_cls_token").ValueKind == JsonValueKind.True;

    /// <summary>The most tokens that the model reads at once.</summary>
    public int Window =>
        ReadSetting("sentence_bert_config.json", "max_seq_length") is { ValueKind: JsonValueKind.Number } length
            ? (int)Math.Clamp(length.GetDouble(), MinWindow, MaxWindow)
            : DefaultWindow;

    /// <summary>Names what the folder lacks, or returns null.</summary>
    public string? FindMissing()
    {
        if (Model is null) return "model.onnx";
        return WordPieces is null && SentencePieces is null ? "vocab.txt or sentencepiece.bpe.model" : null;
    }

    /// <summary>Hashes the weights. Whatever was trained on one model's vectors is useless with another's.</summary>
    public string ComputeId()
    {
        using var weights = RegularFile.Open(Model ?? throw new FileNotFoundException($"{Folder} has no model.onnx"));
        return Convert.ToHexStringLower(SHA256.HashData(weights));
    }

    private string? Find(string name) => Path.Combine(Folder, name) is var path && File.Exists(path) ? path : null;

    private JsonElement ReadSetting(string file, string name) =>
        Find(file) is { } path ? JsonElement.Parse(RegularFile.ReadText(path, MaxSettingsBytes)).Get(name) : default;
}
