using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Sources;

/// <summary>What the nodes say they hold of some files.</summary>
/// <param name="answers">The inventory is null for a node that was silent.</param>
internal sealed class Survey(List<Cid> files, IReadOnlyList<(IContentSource Source, Inventory? Inventory)> answers)
{
    /// <summary>The names of the nodes that were asked, for people.</summary>
    public string Asked => string.Join(
        ", ", answers.Select(answer => answer.Source.Name + (answer.Inventory is null ? " (silent)" : "")).Order(StringComparer.Ordinal));

    /// <summary>What one node holds of a file.</summary>
    public Holding Of(string node, Cid file) =>
        answers.FirstOrDefault(answer => answer.Source.Name == node).Inventory?.Holdings[files.IndexOf(file)] ?? Holding.None;

    /// <summary>The nodes that have a copy of a file, whole or damaged.</summary>
    public List<IContentSource> Holders(Cid file) =>
        [.. answers.Select(answer => answer.Source).Where(source => Of(source.Name, file) != Holding.None)];

    /// <summary>The sorted names of the nodes that have a whole copy.</summary>
    public List<string> Replicas(Cid file) =>
        [.. answers.Select(answer => answer.Source.Name).Where(node => Of(node, file) == Holding.Whole).Order(StringComparer.Ordinal)];

    /// <summary>The names of the nodes that have room for this many bytes.</summary>
    public List<string> WithRoom(long bytes) =>
        [.. answers.Where(answer => answer.Inventory?.SpareBytes >= bytes).Select(answer => answer.Source.Name)];

    /// <summary>The refusal for a file that no node holds. A silent node may hold it, so then a retry can succeed.</summary>
    /// <param name="alsoAsked">Follows the names of the members.</param>
    public CallRefusedException Unknown(Cid file, string alsoAsked = "") =>
        (answers.Any(answer => answer.Inventory is null) ? ErrorReason.ContentUnavailable : ErrorReason.ContentUnknown)
            .Because($"no node holds {file}; asked: {Asked}{alsoAsked}");
}
