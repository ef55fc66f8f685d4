using Vivim.Chain.Queries;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Moderation.Requests;

/// <summary>Checks targets against the chain, so that a typing error does not pass for a takedown or a report.</summary>
internal sealed class TargetResolver(IChain chain)
{
    /// <summary>Any CID passes, because a file can be taken down before it arrives.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT, POST_NOT_FOUND or PERSON_NOT_FOUND.</exception>
    public async Task<Target> Resolve(string text, CancellationToken cancellation)
    {
        var target = Target.Parse(text);
        if (target.Kind == TargetKind.File) return target;
        var isPost = target.Kind == TargetKind.Post;
        var key = isPost ? SocialKey.Post(target.Hash) : StateKey.Identity(Did.Parse(target.Name));
        if ((await chain.State.Get("moderation", [key], cancellation)).Value[0] is not null) return target;
        throw isPost
            ? ErrorReason.PostNotFound.Because($"this node knows no public post {target}")
            : ErrorReason.PersonNotFound.Because($"this node knows no person {target}");
    }
}
