using Vivim.Extensions;

namespace Vivim.Social.Content.Workers;

/// <summary>The <see cref="PinWorker"/>, which comes with the node.</summary>
public sealed class PinsExtension : IExtension
{
    public string Name => "pins";

    public void Configure(IExtensionBuilder extension) =>
        extension.AddWorker(PinWorker.TypeName, node => new PinWorker(node.Require<PinUpkeep>()));
}
