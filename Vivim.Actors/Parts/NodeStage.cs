namespace Vivim.Actors.Parts;

/// <summary>The stages of a node's startup, in order. All parts finish a stage before the next stage begins.</summary>
public enum NodeStage
{
    /// <summary>The data folder is locked. A part opens its files, and connects its link to other operators.</summary>
    Stores,

    /// <summary>The actor system runs, and is about to join its cluster. A part starts the actors that every node has.</summary>
    Cluster,

    /// <summary>The node is a member. A part catches up with other nodes.</summary>
    Sync,

    /// <summary>All parts have caught up. A part hosts its sharded entities.</summary>
    Entities,

    /// <summary>A part adds its types of workers.</summary>
    Workers,

    /// <summary>The workers are hosted. A part adds its last probes; then the node is ready.</summary>
    Serve,
}
