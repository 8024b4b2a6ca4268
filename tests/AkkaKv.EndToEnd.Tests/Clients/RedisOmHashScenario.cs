using Redis.OM;
using Redis.OM.Aggregation;
using Redis.OM.Modeling;
using Redis.OM.Searching;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>Redis.OM keeps a flat model in hashes, and turns LINQ into searches and aggregations.</summary>
internal sealed class RedisOmHashScenario(RedisConnectionProvider provider)
{
    /// <summary>The page size. It is below the number of employees, so that the library reads several pages, and several batches of a cursor.</summary>
    private const int ChunkSize = 2;

    private IRedisCollection<SampleEmployee> Employees => provider.RedisCollection<SampleEmployee>(ChunkSize);

    private RedisAggregationSet<SampleEmployee> Rows => new(provider.Connection, useCursor: true, chunkSize: ChunkSize);

    public async Task UseAllAsync()
    {
        await CreateAsync();
        await SearchAsync();
        await AggregateAsync();
        await ChangeAsync();
    }

    private static string Ids(IEnumerable<SampleEmployee> employees) => string.Concat(employees.Select(employee => employee.Id));

    private static string SortedIds(IEnumerable<SampleEmployee> employees) => string.Concat(employees.Select(employee => employee.Id).Order());

    private async Task CreateAsync()
    {
        // Redis.OM recognises a missing or already existing index by the text of the server's error.
        Assert.False(await provider.Connection.DropIndexAsync(typeof(SampleEmployee)));
        Assert.True(await provider.Connection.CreateIndexAsync(typeof(SampleEmployee)));
        Assert.False(await provider.Connection.CreateIndexAsync(typeof(SampleEmployee)));
        SampleEmployee[] employees =
        [
            new()
            {
                Id = "a",
                Name = "Ann Lee",
                Team = "R&D",
                Motto = "running makes me happy",
                Age = 25,
                Sales = 100,
                IsRemote = true,
                Office = new(13.4, 52.52),
            },
            new() { Id = "b", Name = "Bob Stone", Team = "R&D", Motto = "happy customers return", Age = 32, Sales = 250.5, Office = new(13.06, 52.4) },
            new()
            {
                Id = "c",
                Name = "Cleo Lee",
                Team = "Field Sales",
                Motto = "run the numbers",
                Age = 41,
                Sales = 900,
                IsRemote = true,
                Office = new(2.35, 48.86),
            },
            new() { Id = "d", Name = "Dan Ortiz", Team = "Field Sales", Motto = "numbers never lie", Age = 47, Sales = 700, Office = new(-0.13, 51.51) },
            new() { Id = "e", Name = "Eve Adams", Team = "Support", Motto = "ask first", Age = 55, Sales = 50, Office = new(12.5, 41.9) },
        ];
        foreach (SampleEmployee employee in employees)
        {
            await Employees.InsertAsync(employee);
        }

        RedisIndexInfo info = (await provider.Connection.GetIndexInfoAsync(typeof(SampleEmployee)))!;
        Assert.Equal(("om-employees", "5", "HASH"), (info.IndexName, info.NumDocs, info.IndexDefinition!.Identifier));
        Assert.Equal(["om-employee"], info.IndexDefinition.Prefixes!);
        Assert.Equal(("NUMERIC", true), info.Attributes!.Where(field => field.Attribute == "Age").Select(field => (field.Type, field.Sortable)).Single());
    }

    private async Task SearchAsync()
    {
        Assert.Equal("abcde", SortedIds(await Employees.ToListAsync()));
        Assert.Equal("ab", SortedIds(Employees.Where(employee => employee.Team == "R&D")));
        Assert.Equal("bd", SortedIds(Employees.Where(employee => employee.Age > 25 && employee.Team != "Support" && employee.IsRemote == false)));
        Assert.Equal("ace", SortedIds(Employees.Where(employee => employee.Name == "Lee" || employee.Sales <= 50)));
        Assert.Equal("ac", SortedIds(Employees.Where(employee => employee.Motto.Contains("runs"))));
        Assert.Equal("ab", SortedIds(Employees.GeoFilter(employee => employee.Office, 13.4, 52.5, 50, GeoLocDistanceUnit.Kilometers)));
        List<string> teams = ["Support", "Field Sales"];
        Assert.Equal("cde", SortedIds(Employees.Where(employee => teams.Contains(employee.Team))));

        Assert.Equal("cdbae", Ids(Employees.OrderByDescending(employee => employee.Sales)));
        Assert.Equal("bcd", Ids(Employees.OrderBy(employee => employee.Name).Skip(1).Take(3)));
        Assert.Equal(["Dan Ortiz", "Eve Adams"],
            Employees.Where(employee => employee.Age >= 47).OrderBy(employee => employee.Age).Select(employee => employee.Name).ToList());
        Assert.Equal(3, await Employees.CountAsync(employee => employee.Age > 40));
        Assert.False(await Employees.AnyAsync(employee => employee.Age < 18));
        SampleEmployee bob = await Employees.SingleAsync(employee => employee.Age == 32);
        Assert.Equal(("Bob Stone", 250.5, new GeoLoc(13.06, 52.4)), (bob.Name, bob.Sales, bob.Office));
    }

    private async Task AggregateAsync()
    {
        Assert.Equal(2000.5, await Rows.SumAsync(row => row.RecordShell!.Sales));
        Assert.Equal(40, await Rows.AverageAsync(row => row.RecordShell!.Age));
        Assert.Equal(3, await Rows.CountDistinctAsync(row => row.RecordShell!.Team));

        List<AggregationResult<SampleEmployee>> teams = await Rows.Where(row => row.RecordShell!.Age < 50)
            .GroupBy(row => row.RecordShell!.Team).Sum(row => row.RecordShell!.Sales).CountGroupMembers().OrderByDescending(row => row["Sales_SUM"])
            .ToListAsync();
        Assert.Equal([("field sales", 1600, 2), ("r&d", 350.5, 2)],
            teams.Select(row => (row["Team"].ToString().ToLowerInvariant(), (double)row["Sales_SUM"], (int)row["COUNT"])));

        List<AggregationResult<SampleEmployee>> older = await Rows.Load(row => row.RecordShell!.Name).Apply(row => row.RecordShell!.Age + 10, "Later")
            .Apply(row => row.RecordShell!.Name.ToUpper(), "Loud").Filter(row => row["Later"] > 40).OrderBy(row => row["Later"]).ToListAsync();
        Assert.Equal(
            [("BOB STONE", 42), ("CLEO LEE", 51), ("DAN ORTIZ", 57), ("EVE ADAMS", 65)], older.Select(row => (row["Loud"].ToString(), (int)row["Later"])));

        Assert.Equal("abcde", SortedIds((await Rows.LoadAll().ToListAsync()).Select(row => row.Hydrate())));
    }

    private async Task ChangeAsync()
    {
        // Redis.OM saves an update with a Lua script that writes the changed fields.
        IRedisCollection<SampleEmployee> employees = Employees;
        SampleEmployee ann = await employees.FirstAsync(employee => employee.Age == 25);
        ann.Team = "Support";
        await employees.UpdateAsync(ann);
        Assert.Equal("ae", SortedIds(Employees.Where(employee => employee.Team == "Support")));
        await employees.DeleteAsync(ann);
        Assert.Equal(4, await Employees.CountAsync());

        Assert.True(provider.Connection.DropIndexAndAssociatedRecords(typeof(SampleEmployee)));
        Assert.Null(await Employees.FindByIdAsync("b"));
    }

    [Document(IndexName = "om-employees", Prefixes = ["om-employee"])]
    public sealed class SampleEmployee
    {
        [RedisIdField]
        public string Id { get; set; } = "";

        [Searchable(Sortable = true)]
        public string Name { get; set; } = "";

        [Searchable]
        public string Motto { get; set; } = "";

        [Indexed(Aggregatable = true)]
        public string Team { get; set; } = "";

        [Indexed(Sortable = true)]
        public int Age { get; set; }

        [Indexed(Sortable = true)]
        public double Sales { get; set; }

        [Indexed]
        public bool IsRemote { get; set; }

        [Indexed]
        public GeoLoc? Office { get; set; }
    }
}
