using System.Collections.Concurrent;
using System.Collections.Frozen;
using Akka.Actor;

namespace Vivim.Actors.Remoting;

/// <summary>
/// The message forms that an actor system accepts from other nodes, as manifests per serializer.
/// Each serializer adds its manifests when it is created.
/// </summary>
public sealed class AdmittedForms : IExtension
{
    private readonly ConcurrentDictionary<int, FrozenSet<string>> manifests = new();

    /// <summary>Returns the actor system's instance.</summary>
    public static AdmittedForms Of(ActorSystem system) => system.WithExtension<AdmittedForms, Provider>();

    /// <summary>Admits a serializer's manifests.</summary>
    public void Add(int serializer, IEnumerable<string> admitted) => manifests[serializer] = admitted.ToFrozenSet(StringComparer.Ordinal);

    /// <summary>Whether messages of this form are accepted.</summary>
    public bool Has(int serializer, string manifest) => manifests.TryGetValue(serializer, out var admitted) && admitted.Contains(manifest);

    private sealed class Provider : ExtensionIdProvider<AdmittedForms>
    {
        public override AdmittedForms CreateExtension(ExtendedActorSystem system) => new();
    }
}
