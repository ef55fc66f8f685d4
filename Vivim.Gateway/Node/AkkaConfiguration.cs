using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Vivim.Actors;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Protocol;

namespace Vivim.Gateway.Node;

/// <summary>The actor system's configuration: akka.conf, remoting.conf, the parts' declarations, and the node's settings.</summary>
internal static class AkkaConfiguration
{
    /// <summary>For a node.</summary>
    public static Config Of(string logLevel, ClusterSettings cluster, NodeJournals journals, IReadOnlyList<INodePart> parts)
    {
        var own = Resource("akka.conf").WithFallback(Resource("remoting.conf"));
        own = parts.Aggregate(own, (config, part) => Declared(part.Declaration, config).WithFallback(config));
        var placed = ConfigurationFactory.ParseString($"akka.loglevel = {logLevel}").WithFallback(Place(cluster, parts));
        return WithJournals(placed, own, journals, parts)
            .WithFallback(DistributedPubSub.DefaultConfig())
            .WithFallback(ClusterSingleton.DefaultConfig())
            .WithFallback(ClusterSharding.DefaultConfig());
    }

    /// <summary>For a system that makes the tables of a node's journals and talks to nobody.</summary>
    public static Config OfJournals(NodeJournals journals, IReadOnlyList<INodePart> parts)
    {
        var alone = ConfigurationFactory.ParseString("""
            akka.actor.provider = local
            akka.loglevel = ERROR
            akka.loggers = ["Akka.Event.DefaultLogger"]
            """);
        var making = ConfigurationFactory.ParseString("vivim-journal-defaults.auto-initialize = true");
        return WithJournals(alone, making.WithFallback(Resource("akka.conf")), journals, parts);
    }

    /// <summary>For the host of Petabridge.Cmd, whose own default is to listen on every interface.</summary>
    public static Config OfPetabridgeCmd(HostPort address) =>
        ConfigurationFactory.ParseString($$"""petabridge.cmd { host = "{{address.Host}}", port = {{address.Port}} }""");

    private static Config WithJournals(Config first, Config own, NodeJournals journals, IReadOnlyList<INodePart> parts) =>
        NodeJournals.GroupsOf(parts).Aggregate(first, (config, group) => config.WithFallback(journals.Journal(group, own)))
            .WithFallback(own);

    private static Config Declared(PartDeclaration part, Config before)
    {
        const string trusted = "akka.remote.trusted-selection-paths";
        string[] actors = ["", "Coordinator", "Coordinator/singleton/coordinator"];
        var paths = before.GetStringList(trusted)
            .Concat(part.Regions.SelectMany(_ => actors, (region, end) => $"/system/sharding/{region}{end}"));
        List<string> lines = [part.ActorSettings, $"{trusted} = [{string.Join(", ", paths.Select(path => $"\"{path}\""))}]"];
        if (part.Serializer is var (serializer, forms))
        {
            lines.Add($"akka.actor.serializers.{part.Name} = {NameOf(serializer)}");
            lines.AddRange(["akka.actor.serialization-bindings {", .. forms.Select(form => $"{NameOf(form.Type)} = {part.Name}"), "}"]);
        }

        return ConfigurationFactory.ParseString(string.Join('\n', lines));

        static string NameOf(Type type) => $"\"{type.FullName}, {type.Assembly.GetName().Name}\"";
    }

    private static Config Resource(string name)
    {
        using var resource = new StreamReader(typeof(AkkaConfiguration).Assembly.GetManifestResourceStream(name)!);
        return ConfigurationFactory.ParseString(resource.ReadToEnd());
    }

    private static Config Place(ClusterSettings cluster, IReadOnlyList<INodePart> parts) => ConfigurationFactory.ParseString($$"""
        akka.remote {
          enabled-transports = ["akka.remote.{{(cluster.IsAlone ? "lone" : "cluster")}}"]
          cluster {
            hostname = "{{cluster.BindHost}}"
            public-hostname = "{{cluster.Address.Host}}"
            port = {{cluster.Address.Port}}
          }
        }
        akka.cluster {
          app-version = "{{ProgramVersion.Number}}"
          roles = [{{string.Join(", ", Roles(cluster, parts).Select(role => $"\"{role}\""))}}]
        }
        """);

    private static IEnumerable<string> Roles(ClusterSettings cluster, IReadOnlyList<INodePart> parts) =>
    [
        NodeRoles.Node,
        NodeRoles.Host(cluster.NodeName),
        .. cluster.HomeOf.Select(NodeRoles.Home),
        .. parts.SelectMany(part => part.Declaration.Roles),
    ];
}
