using System.Collections.Frozen;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Util;

namespace Vivim.Actors.Remoting;

/// <summary>
/// Wraps an Akka.NET serializer and accepts only some of its manifests.
/// The other manifests can stop actors, start actors, or create objects of any type.
/// The configuration names the serializer (<c>serializer</c>) and the accepted manifests (<c>manifests</c>) or types (<c>types</c>).
/// It also says whether these messages may be nested in other messages (<c>nested</c>).
/// </summary>
public class AdmittingSerializer : SerializerWithStringManifest
{
    /// <summary>The maximum nesting depth of messages. Each level uses stack space, and Akka.NET sends at most five levels.</summary>
    private const int MaxDepth = 8;

    [ThreadStatic]
    private static int depth;

    private readonly Serializer inner;
    private readonly FrozenDictionary<string, Type?> admitted;
    private readonly bool mayBeNested;
    private readonly RefusedMessages refused;

    public AdmittingSerializer(ExtendedActorSystem system, Config config)
        : base(system)
    {
        inner = Make(system, config);
        var types = config.GetStringList("types", []).Select(name => Type.GetType(name, throwOnError: true)!)
            .Select(type => (type.TypeQualifiedName(), (Type?)type));
        admitted = types.Concat(config.GetStringList("manifests", []).Select(manifest => (manifest, (Type?)null)))
            .ToFrozenDictionary(form => form.Item1, form => form.Item2, StringComparer.Ordinal);
        mayBeNested = config.GetBoolean("nested", true);
        refused = RefusedMessages.Of(system);
        AdmittedForms.Of(system).Add(inner.Identifier, admitted.Keys);
    }

    public override int Identifier => inner.Identifier;

    public override string Manifest(object o) => Akka.Serialization.Serialization.ManifestFor(inner, o);

    public override byte[] ToBinary(object obj) => inner.ToBinary(obj);

    /// <exception cref="RefusedFormException">The manifest is not admitted, or the bytes do not match it.</exception>
    public override object FromBinary(byte[] bytes, string? manifest)
    {
        // The manifest is null if a message from another node has none.
        manifest ??= "";
        depth++;
        try
        {
            if (depth > MaxDepth || (depth > 1 && !mayBeNested)) throw Refuse(manifest, null);
            if (!admitted.TryGetValue(manifest, out var type) || !IsAdmitted(bytes)) throw Refuse(manifest, null);
            return inner is SerializerWithStringManifest byManifest
                ? byManifest.FromBinary(bytes, manifest)
                : inner.FromBinary(bytes, type);
        }
        catch (Exception e) when (e is not RefusedFormException)
        {
            // Either a nested message was refused and already counted, or this message's own bytes are invalid.
            throw e.GetBaseException() is RefusedFormException refusal ? new RefusedFormException(refusal.Message, e) : Refuse(manifest, e);
        }
        finally
        {
            depth--;
        }
    }

    /// <summary>Whether to accept the content of a message whose manifest is admitted.</summary>
    protected virtual bool IsAdmitted(byte[] bytes) => true;

    private RefusedFormException Refuse(string manifest, Exception? cause)
    {
        var refusal = InboundRefusal.OfForm(Identifier, manifest, cause is null ? "" : ", bytes that are not of its form");
        refused.Add(refusal);
        return new RefusedFormException(refusal.What, cause);
    }

    private static Serializer Make(ExtendedActorSystem system, Config config)
    {
        var type = Type.GetType(config.GetString("serializer"), throwOnError: true)!;
        object[] arguments = type.GetConstructor([typeof(ExtendedActorSystem), typeof(Config)]) is null ? [system] : [system, config];
        return (Serializer)Activator.CreateInstance(type, arguments)!;
    }
}
