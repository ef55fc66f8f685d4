using Vivim.Actors.Serialization;
using Vivim.Actors.Stores;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;

namespace Vivim.Actors.Parts;

/// <summary>What a part adds to the node's settings, to its stores and to its actor system.</summary>
/// <param name="Name">One word in lower case.</param>
public sealed record PartDeclaration(string Name)
{
    /// <summary>HOCON with a section <c>vivim</c>: the part's settings and their defaults. Null if hocon/vivim.conf has them.</summary>
    public string? Defaults { get; init; }

    /// <summary>The part's <see cref="ManifestSerializer"/> and its forms; null if no message leaves a node or enters a journal.</summary>
    public (Type Type, IReadOnlyList<MessageForm> Forms)? Serializer { get; init; }

    /// <summary>The groups of persistent actors. Each group gets its own journal: a file, or tables that `init` creates.</summary>
    public IReadOnlyList<string> Journals { get; init; } = [];

    /// <summary>The tables that the part opens with <see cref="NodeTables"/>, or null.</summary>
    public PartTables? Tables { get; init; }

    /// <summary>The part's SQLite files, with those of its tables. A journal's file needs an entry only to state its remedy.</summary>
    public IReadOnlyList<DatabaseFile> Files { get => [.. field, .. Tables?.Files ?? []]; init; } = [];

    /// <summary>The part's tables in a cluster's PostgreSQL database.</summary>
    public IReadOnlyList<SharedSchema> SharedSchemas { get => Tables is null ? field : [.. field, Tables.SharedSchema]; init; } = [];

    /// <summary>The part's shard regions. Remoting lets other members reach only regions that are declared.</summary>
    public IReadOnlyList<string> Regions { get; init; } = [];

    /// <summary>The roles by which a cluster finds the nodes that have the part, if not all do.</summary>
    public IReadOnlyList<string> Roles { get; init; } = [];

    /// <summary>HOCON for the actor system, such as the part's dispatchers.</summary>
    public string ActorSettings { get; init; } = "";
}
