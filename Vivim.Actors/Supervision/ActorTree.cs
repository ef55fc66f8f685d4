using Akka.Actor;

namespace Vivim.Actors.Supervision;

/// <summary>Lists this node's current actors by walking their actor cells.</summary>
public static class ActorTree
{
    /// <summary>The maximum number of paths returned.</summary>
    public const int MaxPaths = 10_000;

    /// <summary>Returns the paths of an actor and its descendants, without addresses, in ordinal order.</summary>
    /// <param name="start">A path, e.g. <c>/user</c>; <c>/</c> for all.</param>
    /// <param name="depth">The number of levels to descend, or 0 for all.</param>
    /// <param name="isCut">True when there are more than <see cref="MaxPaths"/>.</param>
    /// <returns>Null if there is no such actor.</returns>
    public static IReadOnlyList<string>? Read(ActorSystem system, string start, int depth, out bool isCut)
    {
        isCut = false;
        IActorRef? actor = ((ExtendedActorSystem)system).Provider.RootGuardian;
        foreach (var name in start.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            actor = ChildrenOf(actor, system).FirstOrDefault(child => child.Path.Name == name);
            if (actor is null) return null;
        }

        var paths = new List<string>();
        var level = new List<IActorRef> { actor };
        for (var below = 0; level.Count > 0 && (depth == 0 || below <= depth); below++)
        {
            paths.AddRange(level.Select(found => found.Path.ToStringWithoutAddress()));
            if (paths.Count > MaxPaths) break;
            level = [.. level.SelectMany(found => ChildrenOf(found, system))];
        }

        isCut = paths.Count > MaxPaths;
        paths.Sort(StringComparer.Ordinal);
        return isCut ? paths[..MaxPaths] : paths;
    }

    private static IEnumerable<IActorRef> ChildrenOf(IActorRef actor, ActorSystem system)
    {
        var provider = ((ExtendedActorSystem)system).Provider;
        // The root does not list its two guardians as children.
        if (actor.Equals(provider.RootGuardian)) return [provider.Guardian, provider.SystemGuardian];
        return actor is ActorRefWithCell cell ? cell.Children : [];
    }
}
