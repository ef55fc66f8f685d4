using System.Security.Cryptography;
using System.Text;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Prompts;

/// <summary>
/// Gives each tool in a namespace a plain name for the provider, and finds the tool again when the model calls it.
/// A name depends only on the tool, so it stays the same throughout a conversation.
/// </summary>
internal sealed class ToolNamespaces
{
    /// <summary>The longest name that every provider takes.</summary>
    public const int MaxNameLength = 64;

    private const int HashDigits = 12;

    private readonly Dictionary<string, (string? Namespace, string Name)> declared = [];

    /// <summary>Returns <c>NAMESPACE__NAME</c>, or its beginning and a hash if a provider could refuse that.</summary>
    /// <param name="space">Null for a tool outside any namespace, which keeps its name.</param>
    public static string Flatten(string? space, string name)
    {
        if (string.IsNullOrEmpty(space)) return name;
        var joined = $"{space}__{name}";
        if (joined.Length <= MaxNameLength && joined.All(IsPlain)) return joined;
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(joined)))[..HashDigits];
        return $"{string.Concat(joined.Where(IsPlain).Take(MaxNameLength - HashDigits - 1))}_{hash}";
    }

    /// <summary>Remembers an offered tool, and returns its plain name.</summary>
    /// <exception cref="Protocol.Errors.CallRefusedException">INVALID_ARGUMENT: another tool has that name.</exception>
    public string Declare(string? space, string name)
    {
        var flat = Flatten(space, name);
        return declared.TryAdd(flat, (space, name)) || declared[flat] == (space, name)
            ? flat
            : throw FieldReader.Invalid($"two tools would both be named {flat}");
    }

    /// <summary>Gives a model's call the name and namespace that the caller knows.</summary>
    public ToolCallPart Restore(ToolCallPart call) =>
        declared.TryGetValue(call.Name, out var tool) ? call with { Name = tool.Name, Namespace = tool.Namespace } : call;

    private static bool IsPlain(char c) => char.IsAsciiLetterOrDigit(c) || c is '_' or '-';
}
