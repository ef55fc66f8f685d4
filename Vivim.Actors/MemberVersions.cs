using Akka.Actor;
using Akka.Cluster;

namespace Vivim.Actors;

/// <summary>Tells whether a rolling upgrade is under way.</summary>
public static class MemberVersions
{
    /// <summary>Whether the members differ in their versions. Some may then not know a message or a stored field.</summary>
    public static bool AreMixed(ActorSystem system) =>
        Cluster.Get(system).State.Members.DistinctBy(member => member.AppVersion).Skip(1).Any();
}
